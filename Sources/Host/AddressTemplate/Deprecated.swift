// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

public import JoinPrimitives
internal import LocalSystem

extension AddressTemplate {
  /// Replaces each `{{ GetPrivateIP }}` by `privateAddress(of:)`. An IPv6 address before a port gets brackets.
  ///
  /// It does not call `render`, where this function has the meaning of go-sockaddr, and so can choose another address.
  @available(*, deprecated, message: "pass the template as an entry to Discovery from PeerDiscovery")
  public static func evaluate(_ text: String, interfaces: [NetworkInterface]) throws(AddressTemplateError) -> String {
    var result: String = ""
    var rest: Substring = text[...]
    while let start = rest.firstRange(of: "{{") {
      guard let end = rest[start.upperBound...].firstRange(of: "}}") else { throw .unclosed(text) }
      let name: String = rest[start.upperBound..<end.lowerBound].filter { !$0.isWhitespace }
      guard name == "GetPrivateIP" else { throw .unknown(name) }
      guard let address = privateAddress(of: interfaces) else { throw .noAddress }
      result += rest[..<start.lowerBound]
      rest = rest[end.upperBound...]
      result += address.family == .v6 && rest.hasPrefix(":") ? "[\(address)]" : "\(address)"
    }
    return result + rest
  }

  @available(*, deprecated, message: "pass the template as an entry to Discovery from PeerDiscovery")
  public static func isTemplate(_ text: String) -> Bool { text.contains("{{") }

  /// Returns the lowest address, where private ones come before public ones, and then IPv4 before IPv6.
  @available(*, deprecated, message: "use GossipDriver from PeerGossip, which chooses its address")
  public static func privateAddress(of interfaces: [NetworkInterface]) -> IPAddress? {
    let candidates: [IPAddress] = interfaces.filter(\.isUp).flatMap(\.addresses)
      .filter { !$0.isLoopback && !$0.isLinkLocal && !$0.isUnspecified && !$0.isMulticast }
    return candidates.filter(\.isPrivate).min() ?? candidates.min()
  }
}

@available(*, deprecated, message: "catch the EntryError of Discovery from PeerDiscovery")
@_documentation(visibility: internal)
public enum AddressTemplateError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The template has `{{` without `}}`.
  case unclosed(String)
  /// The function is not `GetPrivateIP`.
  case unknown(String)
  /// No interface has a suitable address.
  case noAddress

  public var description: String {
    switch self {
    case .unclosed(let text): "'\(text)' has '{{' without '}}'; close the template"
    case .unknown(let name):
      "cannot evaluate '{{ \(name) }}'; use '{{ GetPrivateIP }}', or Discovery from PeerDiscovery"
    case .noAddress: "no network interface has an address but loopback yet; wait for the network or name an address"
    }
  }
}
