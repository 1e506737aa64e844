import JoinDiscovery
import JoinPrimitives
import LocalSystem

extension ProviderOption where Value == AddressType {
  /// Returns the option for providers that prefer another address than a private IPv4 address. `description` is this
  /// address in the help, for example `the primary address`. `name` is its name in entries, if it has one.
  static func addressType(default description: String, name: String? = nil) -> Self {
    var option = addressType
    option.spec.defaultValue = name
    option.spec.summary += " Default: \(description)."
    if let name {
      let parse = option.parse
      option = option.choosing(from: [name] + option.spec.choices)
      option.spec.accepts = { $0 == name || parse($0) != nil }
    }
    return option
  }
}

extension ProviderOption where Value == String {
  /// Returns an option for an ID that belongs to credentials, such as an access key ID or a tenant ID. A value of more
  /// than `limit` characters is probably the secret itself, so it is refused before any request contains it, unless it
  /// begins with one of the vendor's `prefixes` for IDs.
  static func credentialID(_ key: String, _ summary: String, limit: Int, prefixes: [String] = []) -> Self {
    ProviderOption(key, summary) { text in
      let isValid = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
      return isValid && text.count <= (prefixes.contains(where: text.hasPrefix) ? 128 : limit) ? text : nil
    }.expecting("an ID of up to \(limit) letters, digits, hyphens, dots and underscores")
      .markedAsCredentialID
  }

  /// Returns the option for a region whose name becomes part of a host name or header, so that some characters are
  /// invalid. `example` is the name of a region.
  static func region(_ summary: String, example: String) -> Self {
    Self("region", summary, expecting: "a region such as \(example)") {
      $0.lowercased().isDNSLabel ? $0.lowercased() : nil
    }
  }
}
