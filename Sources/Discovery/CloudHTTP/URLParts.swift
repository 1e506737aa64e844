import JoinPrimitives

/// The parts of an absolute http or https URL. The path and the query are percent-encoded exactly once.
package struct URLParts: Sendable, Hashable {
  /// `http` or `https`.
  package let scheme: String
  /// The host in lower case, without brackets and without a final dot.
  package let host: String
  /// The host to resolve. It keeps a final dot, which excludes the search domains.
  let hostToResolve: String
  /// The port, or the default of the scheme if the URL has none.
  package let port: UInt16
  /// The path; `/` if the URL has none.
  package let path: String
  /// The part after the question mark; nil if there is no question mark.
  package let query: String?

  /// Splits a URL; nil if the string is not an absolute http or https URL. In a setting, a control character or a final
  /// space is a mistake.
  package init?(_ text: String) {
    guard !text.utf8.contains(where: \.isControlASCII), text.last?.isWhitespace == false else { return nil }
    self.init(withAnyTarget: text)
  }

  /// Splits a URL whose path and query may contain any character.
  package init?(withAnyTarget text: String) {
    guard let separator = text.firstRange(of: "://") else { return nil }
    let scheme = text[..<separator.lowerBound].lowercased()
    // Bytes are compared, since a combining accent would hide the delimiter before it.
    let rest: Substring.UTF8View = text[separator.upperBound...].utf8.prefix { $0 != UInt8(ascii: "#") }
    let authority = Substring(rest.prefix { !"/?".utf8.contains($0) })
    guard scheme == "http" || scheme == "https", authority.utf8.allSatisfy(\.isVisibleASCII) else { return nil }
    // The authority may begin with `user:password@`.
    let address = authority.lastIndex(of: "@").map { authority[authority.index(after: $0)...] } ?? authority
    guard let (host, port) = Self.parseHostAndPort(address) else { return nil }
    self.scheme = scheme
    self.host = host.withoutFinalDot
    hostToResolve = host
    self.port = port ?? (scheme == "https" ? 443 : 80)
    let target: String = PercentEncoding.complete(Substring(rest.dropFirst(authority.utf8.count)))
    let path = target.prefix { $0 != "?" }
    self.path = path.isEmpty ? "/" : String(path)
    let hasQuery = path.count < target.count
    query = hasQuery ? String(target.dropFirst(path.count + 1)) : nil
  }

  /// Parses `host`, `host:port`, `[IPv6]` and `[IPv6]:port`; nil if the text is invalid.
  static func parseHostAndPort(_ text: Substring) -> (host: String, port: UInt16?)? {
    var host = text
    var port: Substring?
    if text.hasPrefix("[") {
      guard let end = text.firstIndex(of: "]") else { return nil }
      host = text[..<end].dropFirst()
      let tail = text[text.index(after: end)...]
      guard tail.isEmpty || tail.hasPrefix(":") else { return nil }
      port = tail.isEmpty ? nil : tail.dropFirst()
    } else if let colon = text.firstIndex(of: ":") {
      host = text[..<colon]
      port = text[text.index(after: colon)...]
    }
    guard !host.isEmpty, host != "." else { return nil }
    if IPAddress(host.withoutFinalDot) != nil { host = host.withoutFinalDot[...] }
    guard let port, !port.isEmpty else { return (host.lowercased(), nil) }
    guard port.allSatisfy({ $0.isASCII && $0.isNumber }), let number = UInt16(port), number > 0 else {
      return nil
    }
    return (host.lowercased(), number)
  }

  /// The host, with brackets if it is an IPv6 address.
  package var bracketedHost: String { host.contains(":") ? "[\(host)]" : host }

  /// The value of a `Host` header: the host, and the port if it is not the default of the scheme.
  package var authority: String {
    port == (scheme == "https" ? 443 : 80) ? bracketedHost : "\(bracketedHost):\(port)"
  }

  /// The host and port, for messages.
  package var hostAndPort: String { "\(bracketedHost):\(port)" }

  /// The scheme, host and port.
  package var origin: String {
    "\(scheme)://\(host == hostToResolve ? authority : hostToResolve + authority.dropFirst(host.count))"
  }

  /// The URL without user, query and fragment.
  package var originAndPath: String { origin + path }

  /// The URL without user, query, fragment and final slash, to which a path can be added.
  package var base: String { originAndPath.hasSuffix("/") ? String(originAndPath.dropLast()) : originAndPath }

  /// Whether a request crosses the network without TLS.
  package var isReadableOnNetwork: Bool { scheme == "http" && !ServiceEndpoint.isThisMachine(host) }

  /// The path and query, as in the first line of an HTTP request.
  package var target: String { query.map { "\(path)?\($0)" } ?? path }
}

extension UInt8 {
  /// Whether the byte is an ASCII character other than a space or control character.
  package var isVisibleASCII: Bool { (0x21...0x7E).contains(self) }

  var isControlASCII: Bool { self < 0x20 || self == 0x7F }
}
