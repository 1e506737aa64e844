internal import Hummingbird
internal import JoinPrimitives
internal import NIOCore

/// The context of a request, with the addresses of its connection.
struct StatusContext: RequestContext {
  var coreContext: CoreRequestContextStorage
  /// The connection.
  let channel: any Channel
  /// The caller's address; nil for a Unix socket.
  let caller: IPAddress?
  /// The address that the caller has connected to; nil for a Unix socket.
  let localAddress: IPAddress?
  /// The port that the caller has connected to; nil for a Unix socket.
  let localPort: Int?

  init(source: ApplicationRequestContextSource) {
    coreContext = .init(source: source)
    channel = source.channel
    let (local, remote) = (source.channel.localAddress, source.channel.remoteAddress)
    caller = remote?.ipAddress.flatMap { IPAddress($0) }
    localAddress = local?.ipAddress.flatMap { IPAddress($0) }
    localPort = local?.port
  }
}

/// Rejects callers that must not see the members.
struct AccessCheck: RouterMiddleware {
  /// The address from which Istio's sidecar passes on the connections of other pods.
  private static let istioAddress = IPAddress("127.0.0.6")
  /// The beginnings of headers that proxies and service meshes add.
  private static let proxyHeaders = [
    "forwarded", "x-forwarded", "x-original-forwarded", "via", "x-real-ip", "x-client-ip", "true-client-ip",
    "cf-connecting-ip", "x-envoy-", "l5d-",
  ]

  let address: StatusServer.Address
  let networks: [Subnet]
  /// Returns the names of this machine in lowercase.
  let ownNames: @Sendable () async -> Set<String>

  func handle(
    _ request: Request, context: StatusContext, next: (Request, StatusContext) async throws -> Response
  ) async throws -> Response {
    switch address {
    case .tcp:
      let rejection = await rejection(
        caller: context.caller, local: context.localAddress, host: request.head.authority,
        headers: request.headers.map(\.name.canonicalName))
      if let rejection { throw HTTPError(.forbidden, message: rejection) }
    case .abstractSocket(_, showsMembers: false):
      throw HTTPError(
        .forbidden, message: "every user of this machine could read the response; give the agent a writable data-dir")
    case .socket, .abstractSocket: break
    }
    return try await next(request, context)
  }

  /// Returns why a request over TCP is rejected, with the remedy; nil if it comes from this machine or an allowed
  /// network. `headers` are the names of its headers in lowercase.
  func rejection(caller: IPAddress?, local: IPAddress?, host: String?, headers: [String]) async -> String? {
    if let caller, networks.contains(where: { $0.contains(caller) }) { return nil }
    // A caller on the same machine may use any of its addresses, and then both ends have the same one.
    guard let caller, let local, caller == local || caller.isLoopback else {
      return
        "the agent's setting http-allow does not contain your address; add its network, or run '\(ProgramName.current) members' "
        + "or '\(ProgramName.current) join-status' on the agent's machine"
    }
    let isPassedOn = caller != local && (caller == Self.istioAddress || !local.isLoopback)
    if isPassedOn || headers.contains(where: { Self.proxyHeaders.contains(where: $0.hasPrefix) }) {
      return "a proxy has passed on the request; to admit all of its callers, add \(caller) to the agent's setting "
        + "http-allow"
    }
    // After a change in DNS, a page of a foreign site in a browser on this machine could read the response.
    guard let host, await !isThisMachine(host) else { return nil }
    return "the host in the request is not a name of this machine; use localhost or an IP address, or add \(caller) to "
      + "the agent's setting http-allow"
  }

  /// Returns whether the value of a `Host` header is an IP address or a name of this machine.
  private func isThisMachine(_ host: String) async -> Bool {
    // Only an IPv6 address has brackets.
    if host.isEmpty || host.hasPrefix("[") { return true }
    let name = String(host.prefix { $0 != ":" }.trimming { $0 == "." }).lowercased()
    if IPAddress(name) != nil || name == "localhost" || name.hasSuffix(".localhost") { return true }
    return await ownNames().contains(name)
  }
}
