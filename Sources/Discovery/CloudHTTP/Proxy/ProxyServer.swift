import FoundationEssentials
import JoinDiscovery
import JoinPrimitives

/// A proxy server.
struct ProxyServer: Sendable, Hashable {
  /// The protocol between client and proxy.
  enum Kind: String, Sendable, Hashable {
    /// HTTP without TLS.
    case http
    /// HTTP with TLS.
    case https
    /// SOCKS version 5. The proxy resolves host names, for the schemes `socks5` and `socks5h` alike, as in Go.
    case socks5

    fileprivate var defaultPort: UInt16 {
      switch self {
      case .http: 80
      case .https: 443
      case .socks5: 1080
      }
    }
  }

  /// The protocol between client and proxy.
  let kind: Kind
  /// The host, without brackets.
  let host: String
  /// The port.
  let port: UInt16
  /// The user name; nil if none is given.
  let user: String?
  /// The password; nil if none is given.
  let password: Secret?
  /// The environment variable or setting that names the proxy.
  let source: String

  /// Parses `host:port` or a URL with the scheme http, https, socks5 or socks5h. Errors do not show the value, because
  /// it may contain a password.
  init(_ text: String, from source: String) throws(HTTPTransportError) {
    let separator = text.firstRange(of: "://")
    switch separator.map({ text[..<$0.lowerBound].lowercased() }) {
    case nil, "http": kind = .http
    case "https": kind = .https
    case "socks5", "socks5h": kind = .socks5
    default: throw Self.failure(source, "its scheme is not http, https, socks5 or socks5h")
    }
    let rest: Substring = separator.map { text[$0.upperBound...] } ?? text[...]
    let authority: Substring = rest.prefix { !"/?#".contains($0) }
    // Otherwise a part of the login would be taken for the host, and so reach name servers and messages.
    guard !rest[authority.endIndex...].contains("@") else {
      throw Self.failure(
        source, "in its user name and password, / must be written as %2F, ? as %3F, # as %23 and % as %25")
    }
    let atSign = authority.lastIndex(of: "@")
    let address = atSign.map { authority[authority.index(after: $0)...] } ?? authority
    guard let (host, port) = URLParts.parseHostAndPort(address), host.utf8.allSatisfy(\.isVisibleASCII) else {
      throw Self.failure(source, "its host or port is invalid")
    }
    self.host = host
    self.port = port ?? kind.defaultPort
    let login = atSign.map { authority[..<$0] }
    let encodedParts = login?.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false) ?? []
    let parts = encodedParts.compactMap { PercentEncoding.decode($0) }
    guard parts.count == encodedParts.count else {
      throw Self.failure(source, "a percent sign in its user name or password must be written as %25")
    }
    guard !parts.joined().utf8.contains(where: \.isControlASCII) else {
      throw Self.failure(source, "its user name or password contains a line break or another control character")
    }
    user = parts.first
    password = parts.count == 2 ? Secret(parts[1]) : nil
    self.source = source
  }

  /// The host and port.
  var address: String { "\(host.bracketed):\(port)" }

  /// The credentials for the header `Proxy-Authorization: Basic`, in base64; nil without a user name.
  var basicCredentials: Secret? {
    guard let user else { return nil }
    return Secret(Data("\(user):\(password?.reveal() ?? "")".utf8).base64EncodedString())
  }

  /// The forms in which an error page of the proxy may quote the login.
  var login: [Secret] { [user.map { Secret($0) }, password, basicCredentials].compactMap(\.self) }

  private static func failure(_ source: String, _ reason: String) -> HTTPTransportError {
    HTTPTransportError(.misconfigured, "\(source) is invalid: \(reason)")
  }
}
