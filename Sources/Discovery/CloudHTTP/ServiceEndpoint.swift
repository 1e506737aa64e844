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
  /// With `allowsHTTP`, the host of an http URL can be any machine, and `http://` can be left out. If an option
  /// leaves it out, ``CloudClient`` sends no credentials to another machine.
  public init?(_ text: String, allowsHTTP: Bool = false) {
    let url = allowsHTTP && !text.contains("://") ? "http://\(text)" : text
    guard let parts = URLParts(url), parts.query == nil, !url.contains("#"), !url.contains("@") else { return nil }
    guard parts.scheme == "https" || allowsHTTP || Self.isThisMachine(parts.host) else { return nil }
    base = parts.base + "/"
  }

  /// Returns the URL of a path below the base.
  ///
  /// - Parameters:
  ///   - path: The path without a leading slash. It must already be percent-encoded.
  ///   - query: The names and values of parameters. This method encodes them, and leaves out those whose value is nil.
  public func url(_ path: String, query: [(String, String?)] = []) -> String {
    let parameters: [(String, String)] = query.compactMap { name, value in value.map { (name, $0) } }
    return parameters.isEmpty ? base + path : "\(base)\(path)?\(PercentEncoding.query(parameters))"
  }

  /// Returns a warning if requests send this token to another machine without encryption.
  public func warnings(forSending token: Secret?) -> [String] {
    guard token != nil, let url = URLParts(base), url.scheme == "http", !Self.isThisMachine(url.host) else { return [] }
    return ["the token is sent to \(url.hostAndPort) without encryption; use https, or an agent on this machine"]
  }

  /// Returns the endpoint without the path of the API, such as `api2/json`, or without the first part of that path.
  package func removing(apiPath: String) -> ServiceEndpoint {
    let segments: [Substring] = apiPath.split(separator: "/")
    let path: String = URLParts(base)?.path ?? ""
    let suffixes: [String] = segments.indices.reversed().map { segments[...$0].joined(separator: "/") + "/" }
    guard let suffix = suffixes.first(where: { path.hasSuffix("/\($0)") }) else { return self }
    return ServiceEndpoint(String(base.dropLast(suffix.count)), allowsHTTP: true) ?? self
  }

  /// Calls `body` with the endpoint. If that fails with 404 and the URL has no version, calls it again with the path of
  /// the API, such as `v2`. The URL alone does not show whether a proxy adds this path.
  package func trying<Value>(
    apiPath: String, _ body: (ServiceEndpoint) async throws(DiscoveryError) -> Value
  ) async throws(DiscoveryError) -> Value {
    do {
      return try await body(self)
    } catch let first {
      guard first.response?.status == 404, URLParts(base)?.path.contains(/\/v[0-9]/) == false,
        let complete = ServiceEndpoint(removing(apiPath: apiPath).base + apiPath, allowsHTTP: true)
      else { throw first }
      do {
        return try await body(complete)
      } catch {
        throw error.response?.status == 404 ? first : error
      }
    }
  }

  /// Returns whether a host is this machine.
  package static func isThisMachine(_ host: String) -> Bool {
    host == "localhost" || IPAddress(host)?.isLoopback == true
  }
}

extension ProviderOption where Value == ServiceEndpoint {
  /// Creates an option for the base URL of the service. Without `allowsHTTP`, `https://` can be left out.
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
    Self(
      key, summary, placeholder: "URL", default: defaultURL,
      expecting: allowsHTTP
        ? "an http or https URL without user and query"
        : "an https URL without user and query, or an http URL on localhost"
    ) { text in
      // A single word may be a misplaced secret, which must not reach a name server.
      let isHost: Bool = !allowsHTTP && text.prefixMatch(of: /[a-z0-9-]+(\.[a-z0-9-]+)+\.?(:[0-9]+)?(\/|$)/) != nil
      return ServiceEndpoint(isHost ? "https://\(text)" : text, allowsHTTP: allowsHTTP)
    }
  }

  /// Returns a copy of the option whose URL may end in the path of the API, which the provider adds itself.
  package func apiPath(_ path: String) -> Self {
    Self(spec) { [parse] in parse($0)?.removing(apiPath: path) }
  }
}
