import CloudHTTP
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

extension DiscoveryProvider {
  /// Throws if a header cannot carry a value. The error names `source`, the option, variable or file that the value
  /// comes from, and does not show the value.
  static func checkHeaderValue(_ value: Secret?, from source: String) throws(DiscoveryError) {
    guard let byte = value?.reveal().utf8.first(where: { !(0x20...0x7E).contains($0) }) else { return }
    let isLineBreak = byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r")
    throw error(
      .configuration, "\(source) contains \(isLineBreak ? "a line break" : "a control or non-ASCII character")",
      remedy: isLineBreak ? "write it on one line" : "remove that character")
  }

  /// Returns 32 random hexadecimal digits, which make a signed request or token unique.
  static func nonce() throws(DiscoveryError) -> String {
    do {
      return Hex.encode(try SecureRandom.bytes(16))
    } catch {
      // The retry loop treats this like a temporary failure of the service.
      throw Self.error(
        .serverFault, "cannot create a nonce: \(error)", remedy: "check the random number generator of this machine")
    }
  }

  /// Returns the URL in an environment variable; nil if it is not set. `subject` names the setting in the error.
  static func serviceURL(
    in variable: String, of environment: Environment, subject: String? = nil, remedy: String
  ) throws(DiscoveryError) -> URLParts? {
    guard let text = environment[variable] else { return nil }
    if let url = URLParts(text), url.query == nil { return url }
    throw error(.configuration, "\(subject ?? variable) must be an http or https URL without a query", remedy: remedy)
  }
}
