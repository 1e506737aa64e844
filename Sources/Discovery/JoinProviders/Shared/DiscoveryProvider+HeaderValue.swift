import JoinDiscovery
import JoinPrimitives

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
}
