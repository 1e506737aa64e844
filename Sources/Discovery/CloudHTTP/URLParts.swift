import FoundationEssentials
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
    // `URLComponents` would encode a space, but then also the escapes beside it: `%2F` would become `%252F`.
    // Bytes are compared, since a combining accent would hide the delimiter before it.
    let bytes: Substring.UTF8View = text.utf8.prefix { $0 != UInt8(ascii: "#") }
    let authority = bytes.drop { $0 != UInt8(ascii: "/") }.dropFirst(2).prefix { !"/?".utf8.contains($0) }
    let target: String = PercentEncoding.complete(text[authority.endIndex..<bytes.endIndex])
    guard authority.allSatisfy(\.isVisibleASCII), let url = URLComponents(string: text[..<authority.endIndex] + target),
      let scheme = url.scheme?.lowercased(), scheme == "http" || scheme == "https", let (host, port) = url.server
    else { return nil }
    self.scheme = scheme
    self.host = host.withoutFinalDot
    hostToResolve = host
    self.port = port ?? (scheme == "https" ? 443 : 80)
    path = url.percentEncodedPath.isEmpty ? "/" : url.percentEncodedPath
    query = url.percentEncodedQuery
  }

  /// Parses `host`, `host:port`, `[IPv6]` and `[IPv6]:port`; nil if the text is invalid.
  static func parseHostAndPort(_ text: Substring) -> (host: String, port: UInt16?)? {
    text.contains(where: "@/?#".contains) ? nil : URLComponents(string: "//\(text)")?.server
  }

  /// The value of a `Host` header: the host, and the port if it is not the default of the scheme.
  package var authority: String {
    port == (scheme == "https" ? 443 : 80) ? host.bracketed : "\(host.bracketed):\(port)"
  }

  /// The host and port, for messages.
  var hostAndPort: String { "\(host.bracketed):\(port)" }

  /// The scheme, host and port.
  package var origin: String {
    "\(scheme)://\(host == hostToResolve ? authority : hostToResolve + authority.dropFirst(host.count))"
  }

  /// The URL without user, query and fragment.
  package var originAndPath: String { origin + path }

  /// The URL for messages. Its host is certain, so an `@` in the path need not hide it.
  package var shown: String { Secret.shownURL(origin + target.replacing("@", with: "%40")) }

  /// The URL without user, query, fragment and final slash, to which a path can be added.
  package var base: String { originAndPath.hasSuffix("/") ? String(originAndPath.dropLast()) : originAndPath }

  /// Whether a request crosses the network without TLS.
  package var isReadableOnNetwork: Bool { scheme == "http" && !ServiceEndpoint.isThisMachine(host) }

  /// The path and query, as in the first line of an HTTP request.
  package var target: String { query.map { "\(path)?\($0)" } ?? path }
}

extension URLComponents {
  /// The host in lower case and without brackets, and the port; nil if one of them is invalid.
  fileprivate var server: (host: String, port: UInt16?)? {
    guard var name = encodedHost?.lowercased() else { return nil }
    // A name with a space or a letter outside ASCII has escapes, and is invalid.
    let isName: Bool = !name.withoutFinalDot.isEmpty && !name.contains(where: "[%".contains)
    if name.hasPrefix("[") { name = String(name.dropFirst().dropLast().replacing("%25", with: "%")) }
    if IPAddress(name.withoutFinalDot) != nil {
      name = name.withoutFinalDot
    } else if !isName {
      return nil
    }
    // `port` is also nil for a number that is too large.
    guard rangeOfPort?.isEmpty == false else { return (name, nil) }
    guard let number = port.flatMap(UInt16.init(exactly:)), number > 0 else { return nil }
    return (name, number)
  }
}

extension String {
  /// This host as it is written before a port: with brackets if it is an IPv6 address.
  var bracketed: String { contains(":") ? "[\(self)]" : self }
}

extension UInt8 {
  /// Whether the byte is an ASCII character other than a space or control character.
  package var isVisibleASCII: Bool { (0x21...0x7E).contains(self) }

  var isControlASCII: Bool { self < 0x20 || self == 0x7F }
}
