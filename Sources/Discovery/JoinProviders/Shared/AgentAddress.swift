import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// The address of a Consul or Nomad agent: a host, a URL, or `unix://` with the path of a socket.
struct AgentAddress: Sendable, CustomStringConvertible {
  /// The maximum length of a socket's path in Linux, in bytes.
  private static let pathLimit: Int = 107

  /// The base URL, without the version of the API.
  private(set) var endpoint: ServiceEndpoint
  /// The path of the socket; nil for TCP.
  let socketPath: String?

  /// Parses an address; nil if it is invalid.
  init?(_ text: String) {
    socketPath = text.hasPrefix("unix://") ? String(text.trimmingPrefix("unix://")) : nil
    if let socketPath, !(1...Self.pathLimit).contains(socketPath.utf8.count) { return nil }
    guard let endpoint = ServiceEndpoint(socketPath == nil ? text : "localhost", allowsHTTP: true) else { return nil }
    self.endpoint = endpoint.removing(apiPath: "v1")
  }

  /// Creates the option `url`.
  static func option(_ summary: String, default defaultURL: String) -> ProviderOption<AgentAddress> {
    ProviderOption(
      "url", summary, placeholder: "URL", default: defaultURL,
      expecting: "an http or https URL without user and query, or unix:// with a path of up to \(pathLimit) bytes",
      parse: AgentAddress.init)
  }

  /// Replaces http with https, except for a socket.
  mutating func useTLS() {
    if socketPath == nil { endpoint = ServiceEndpoint(endpoint.base.replacing(/^http:/, with: "https:")) ?? endpoint }
  }

  /// Returns a client that sends its requests to the agent.
  func client(_ context: DiscoveryContext, provider: String, retries: RetryPolicy = .standard) -> CloudClient {
    var context: DiscoveryContext = context
    context.socketPath = socketPath
    return CloudClient(context, provider: provider, retries: retries)
  }

  var description: String { socketPath.map { "unix://\($0.escapingControls)" } ?? Secret.shownURL(endpoint.base) }
}
