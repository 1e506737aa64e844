/// A host with an optional port: `10.0.0.5`, `db.example:8946`, `[2001:db8::1]:8946`.
public struct HostPort: Hashable, Sendable {
  /// An IP address or a host name.
  ///
  /// The cases are final: no release adds one, so a `switch` needs no `default`.
  public enum Host: Hashable, Sendable {
    /// An IP address.
    case address(IPAddress)
    /// A host name in lower case. With a dot at its end, it is never looked up in the search domains.
    case name(String)
  }

  /// The host.
  public let host: Host
  /// The port from 1 to 65535; nil if it is missing.
  public let port: UInt16?

  /// Creates a value from a host and a port.
  public init(host: Host, port: UInt16?) {
    self.host = host
    self.port = port
  }

  /// Creates a value from an address and a port.
  public init(_ address: IPAddress, port: UInt16?) {
    self.init(host: .address(address), port: port)
  }

  /// Parses a host with an optional port. An IPv6 address with a port needs brackets.
  ///
  /// - Throws: ``HostPortError`` if the host or the port is invalid.
  public init(parsing text: String) throws(HostPortError) {
    try self.init(parsing: text, minimumPort: 1)
  }

  /// Parses a host with an optional port. Only a listen address can have port 0.
  fileprivate init(parsing text: String, minimumPort: UInt16) throws(HostPortError) {
    if text.isEmpty { throw .empty }
    if text.hasPrefix("[") {
      guard let end = text.firstIndex(of: "]") else { throw .missingBracket }
      let inner = text[..<end].dropFirst()
      guard let address = IPAddress(inner) else { throw .badAddress(String(inner)) }
      let rest = text[end...].dropFirst()
      guard rest.isEmpty || rest.hasPrefix(":") else { throw .unexpectedSuffix(String(rest)) }
      self.init(address, port: rest.isEmpty ? nil : try Self.port(rest.dropFirst(), minimum: minimumPort))
    } else if text.count(where: { $0 == ":" }) > 1 {
      guard let address = IPAddress(text) else { throw .badAddress(text) }
      self.init(address, port: nil)
    } else {
      let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      // The host comes first. If the colon is in the path of a URL, an error about the port would show that path.
      let host = try Self.host(String(parts[0]))
      self.init(host: host, port: parts.count == 2 ? try Self.port(parts[1], minimum: minimumPort) : nil)
    }
  }

  /// Adds the missing brackets to an IPv6 address with a port; returns nil for any other string.
  ///
  /// `2001:db8::1:8946` is also a valid address without a port. Its last group counts as a port only if it is the
  /// default port of Dkron (8946) or Serf (7946).
  package static func addingMissingBrackets(to text: String) -> String? {
    guard let colon = text.lastIndex(of: ":"), let address = IPAddress(text[..<colon]), address.family == .v6,
      let port = try? port(text[colon...].dropFirst()), IPAddress(text) == nil || port == 8946 || port == 7946
    else { return nil }
    return "[\(address)]:\(port)"
  }

  private static func port(_ text: Substring, minimum: UInt16 = 1) throws(HostPortError) -> UInt16 {
    guard text.utf8.count <= 5, text.first?.isNumber == true, let port = UInt16(text), port >= minimum else {
      throw .badPort(String(text))
    }
    return port
  }

  private static func host(_ text: String) throws(HostPortError) -> Host {
    if let address = IPAddress(text) { return .address(address) }
    let name = text.withoutFinalDot.lowercased()
    if name.isEmpty { throw .empty }
    let labels = name.split(separator: ".", omittingEmptySubsequences: false)
    // Some resolvers treat a name as an IPv4 address if its last label is a number.
    if let last = labels.last, isNumeric(last) { throw .badAddress(text) }
    guard name.utf8.count <= 253, labels.allSatisfy(isValidLabel) else { throw .badName(text) }
    // No name server knows `localhost`.
    return .name(text.hasSuffix(".") && name != "localhost" ? "\(name)." : name)
  }

  private static func isNumeric(_ label: Substring) -> Bool {
    if label.hasPrefix("0x") { return label.dropFirst(2).allSatisfy { $0.isASCII && $0.isHexDigit } }
    return !label.isEmpty && label.allSatisfy { $0.isASCII && $0.isNumber }
  }

  private static func isValidLabel(_ label: Substring) -> Bool {
    (1...63).contains(label.utf8.count) && !label.hasPrefix("-") && !label.hasSuffix("-")
      && label.unicodeScalars.allSatisfy {
        ("a"..."z") ~= $0 || ("0"..."9") ~= $0 || $0 == "-" || $0 == "_" || $0.isLetter
      }
  }
}

extension HostPort: CustomStringConvertible {
  /// The canonical form, which `init(parsing:)` accepts.
  public var description: String {
    switch (host, port) {
    case (.address(let address), let port?):
      address.family == .v6 ? "[\(address)]:\(port)" : "\(address):\(port)"
    case (.address(let address), nil): "\(address)"
    case (.name(let name), let port?): "\(name):\(port)"
    case (.name(let name), nil): name
    }
  }
}

extension Unicode.Scalar {
  /// Whether this is a letter. The fillers of Hangul count as alphabetic, but are invisible.
  fileprivate var isLetter: Bool { properties.isAlphabetic && !properties.isDefaultIgnorableCodePoint }
}

extension StringProtocol {
  /// The host name without the dot at its end, for comparisons and for people.
  package var withoutFinalDot: String { String(hasSuffix(".") ? dropLast() : self[...]) }
}

/// The reason why a host is invalid.
///
/// The cases are final: no release adds one, so a `switch` needs no `default`.
public enum HostPortError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The host is missing.
  case empty
  /// `[` has no matching `]`.
  case missingBracket
  /// This IP address is invalid.
  case badAddress(String)
  /// This port is not a number from 1 to 65535.
  case badPort(String)
  /// This host name has an invalid character or length.
  case badName(String)
  /// The string after `]` is not a colon with a port.
  case unexpectedSuffix(String)

  /// The reason. A gossip key is masked, and so are the user, path and query of a URL.
  public var description: String {
    switch self {
    case .empty: "the host is empty"
    case .missingBracket: "the closing bracket of the IPv6 address is missing"
    case .badAddress(let text): Self.reason(text, "is not a valid IP address")
    case .badPort(""): "the port after the colon is missing"
    case .badPort(let text): Self.reason(text, "is not a port from 1 to 65535")
    case .badName(let text): Self.reason(text, "is not a valid host name")
    case .unexpectedSuffix(let text): "unexpected '\(Self.masked(text))' after the address"
    }
  }

  /// Returns a sentence about a text. It names a character that is easily taken for another one, or overlooked.
  private static func reason(_ text: String, _ predicate: String) -> String {
    let unusual = Secret.shownURL(text).unicodeScalars.filter(text.unicodeScalars.contains)
      .first { $0.isHidden || !$0.isASCII && !$0.isLetter }
    return "'\(masked(text))' \(predicate)" + (unusual.map { ": it contains \($0.nameInMessages)" } ?? "")
  }

  private static func masked(_ text: String) -> String {
    Secret.shownURL(Secret.withoutGossipKeys(text)).escapingHiddenCharacters
  }
}

/// The address on which a server listens, in the syntax of Go's `net.Listen`: `10.0.0.5:8946`, `localhost:8080` or
/// `:8080`.
package struct ListenAddress: Hashable, Sendable {
  /// The host; nil for all interfaces.
  package let host: HostPort.Host?
  /// The port, or 0 for any free port; nil if it is missing.
  package let port: UInt16?

  /// Parses a listen address.
  package init(parsing text: String) throws(HostPortError) {
    let isPortOnly = text.hasPrefix(":") && !text.hasPrefix("::")
    let parsed = try HostPort(parsing: isPortOnly ? "0.0.0.0\(text)" : text, minimumPort: 0)
    host = isPortOnly ? nil : parsed.host
    port = parsed.port
  }
}
