public import JoinDiscovery
public import JoinPrimitives

/// The base URL of a REST service.
///
/// Requests contain credentials, so the URL must use https unless the service runs on this machine. Some services are
/// usually reached without TLS in a private network. For them, `allowsHTTP` accepts any http URL, and the provider adds
/// ``warnings(forSending:)`` to its results.
public struct ServiceEndpoint: Sendable, Equatable {
  /// The URL, ending in a slash.
  public let base: String

  /// Creates an endpoint from an https URL, or an http URL on localhost; nil for any other string. A URL with a
  /// user, query or fragment is invalid.
  ///
  /// With `allowsHTTP`, the host of an http URL can be any machine, and `http://` can be left out.
  public init?(_ text: String, allowsHTTP: Bool = false) {
    let url = allowsHTTP && !text.contains("://") ? "http://\(text)" : text
    guard let parts = URLParts(url), parts.query == nil, !url.contains("#"), !url.contains("@") else { return nil }
    guard parts.scheme == "https" || allowsHTTP || Self.isThisMachine(parts.host) else { return nil }
    base = parts.base + "/"
  }

  /// Returns the URL of a path below the base. `path` must already be percent-encoded; this method encodes `query`.
  package func url(_ path: String, query: [(String, String)]) -> String {
    query.isEmpty ? base + path : "\(base)\(path)?\(PercentEncoding.query(query))"
  }

  /// Returns the URL of a path below the base.
  ///
  /// - Parameters:
  ///   - path: The path without a leading slash. It must already be percent-encoded.
  ///   - query: The names and values of parameters. This method encodes them, and leaves out those whose value is nil.
  public func url(_ path: String, query: [(String, String?)] = []) -> String {
    let parameters: [(String, String)] = query.compactMap { name, value in value.map { (name, $0) } }
    return url(path, query: parameters)
  }

  /// Returns a warning if requests send this token to another machine without encryption.
  public func warnings(forSending token: Secret?) -> [String] {
    guard token != nil, let url = URLParts(base), url.scheme == "http", !Self.isThisMachine(url.host) else { return [] }
    return ["the token is sent to \(url.hostAndPort) without encryption; use https, or an agent on this machine"]
  }

  /// Returns whether a host is this machine.
  package static func isThisMachine(_ host: String) -> Bool {
    host == "localhost" || IPAddress(host)?.isLoopback == true
  }
}

extension ProviderOption where Value == ServiceEndpoint {
  /// Creates an option for the base URL of the service.
  ///
  /// - Parameters:
  ///   - key: The key in entries.
  ///   - summary: One sentence that describes the option.
  ///   - defaultURL: The URL for entries without the option.
  ///   - allowsHTTP: Whether other machines than this one may be reached without TLS.
  public static func endpoint(
    _ key: String = "endpoint", _ summary: String = "The base URL of the service.", default defaultURL: String? = nil,
    allowsHTTP: Bool = false
  ) -> Self {
    let spec = OptionSpec(
      key: key, summary: summary, placeholder: "URL", default: defaultURL,
      expecting: allowsHTTP
        ? "an http or https URL without user and query"
        : "an https URL without user and query, or an http URL on localhost")
    return Self(spec) { ServiceEndpoint($0, allowsHTTP: allowsHTTP) }
  }
}
