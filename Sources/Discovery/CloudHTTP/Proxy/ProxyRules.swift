import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Chooses the proxy for a URL by the same rules as Go's net/http, except that connections to metadata services and
/// link-local addresses are direct.
struct ProxyRules: Sendable {
  private let httpProxy: Result<ProxyServer, HTTPTransportError>?
  private let httpsProxy: Result<ProxyServer, HTTPTransportError>?
  private let noProxyEntries: [NoProxyEntry]

  /// Reads `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, or their lowercase names. An invalid proxy is only an error for
  /// requests that need it.
  init(_ environment: Environment) {
    httpProxy = Self.server("HTTP_PROXY", in: environment)
    httpsProxy = Self.server("HTTPS_PROXY", in: environment)
    let list = environment.first(of: ["NO_PROXY", "no_proxy"]) ?? ""
    noProxyEntries = list.split(separator: ",").compactMap { NoProxyEntry($0) }
  }

  /// Returns the proxy for a URL; nil for a direct connection.
  func proxy(for url: URLParts) throws(HTTPTransportError) -> ProxyServer? {
    guard let server = url.scheme == "https" ? httpsProxy : httpProxy, !Self.isNeverProxied(url.host) else {
      return nil
    }
    if noProxyEntries.contains(where: { $0.matches(host: url.host, port: url.port) }) { return nil }
    return try server.get()
  }

  /// Returns whether a host is this machine, a metadata service or a link-local address. Through a proxy, the metadata
  /// would be that of the proxy's machine.
  static func isNeverProxied(_ host: String) -> Bool {
    if host == "localhost" || host == "metadata.google.internal" { return true }
    guard let address = IPAddress(host) else { return false }
    return address.isLoopback || address.isLinkLocal || metadataSubnets.contains { $0.contains(address) }
  }

  /// The subnets of the metadata services of AWS (IPv6) and Alibaba Cloud, whose addresses are not link-local.
  private static let metadataSubnets = ["fd00:ec2::/32", "100.100.100.200/32"].compactMap { Subnet($0) }

  private static func server(
    _ variable: String, in environment: Environment
  ) -> Result<ProxyServer, HTTPTransportError>? {
    for name in [variable, variable.lowercased()] {
      guard let text = environment[name] else { continue }
      return Result { () throws(HTTPTransportError) in
        try ProxyServer(String(text.trimming(while: \.isWhitespace)), from: name)
      }
    }
    return nil
  }
}

/// An entry of `NO_PROXY`.
enum NoProxyEntry: Sendable, Equatable {
  /// All hosts: `*`.
  case everything
  /// A subnet: `10.0.0.0/8`.
  case subnet(Subnet)
  /// An address, with or without a port: `10.0.0.1`, `10.0.0.1:8080`, `[::1]:8080`.
  case address(IPAddress, port: UInt16?)
  /// A host name. `example.com` matches the domain and its subdomains; `.example.com` and `*.example.com` match only
  /// the subdomains.
  case domain(suffix: String, includesDomain: Bool, port: UInt16?)

  /// Parses an entry; nil if it is invalid. Go also ignores invalid entries.
  init?(_ entry: Substring) {
    let text = entry.trimming(while: \.isWhitespace).lowercased()
    if text.isEmpty { return nil }
    if text == "*" {
      self = .everything
    } else if let subnet = text.contains("/") ? Subnet(text) : nil {
      self = .subnet(subnet)
    } else if let address = IPAddress(text) {
      self = .address(address, port: nil)
    } else {
      guard let (host, port) = URLParts.parseHostAndPort(text[...]) else { return nil }
      let name: String = host.dropFirst(host.hasPrefix("*.") ? 1 : 0).withoutFinalDot
      let includesDomain = !name.hasPrefix(".")
      self =
        IPAddress(host).map { .address($0, port: port) }
        ?? .domain(suffix: includesDomain ? ".\(name)" : name, includesDomain: includesDomain, port: port)
    }
  }

  /// Returns whether the entry applies to a host, which must be lowercase.
  func matches(host: String, port: UInt16) -> Bool {
    switch self {
    case .everything: true
    case .subnet(let subnet): IPAddress(host).map(subnet.contains) ?? false
    case .address(let address, let requiredPort): IPAddress(host) == address && (requiredPort ?? port) == port
    case .domain(let suffix, let includesDomain, let requiredPort):
      (host.hasSuffix(suffix) || includesDomain && host == suffix.dropFirst()) && (requiredPort ?? port) == port
    }
  }
}
