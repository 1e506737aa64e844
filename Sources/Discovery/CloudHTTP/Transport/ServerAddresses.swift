import JoinDiscovery
import JoinPrimitives
import LocalSystem
import NIOCore
import NIOPosix
import Synchronization

/// Chooses the address at which a server or proxy with a host name is reached.
///
/// libcurl gets only one address. It would try those of one family in turn, so a dead one would use up half of the
/// time for the connection and its handshakes.
final class ServerAddresses: Sendable {
  struct Server: Hashable, Sendable {
    let host: String
    let port: UInt16
  }

  /// The maximum number of servers that are remembered.
  private static let limit: Int = 256
  /// The maximum number of addresses that are tried for one server.
  private static let candidateLimit: Int = 16
  private static let turns = Turns(.addressRaces, of: "searches for a reachable address")

  private let lookup: HostLookup
  private let chosen: Mutex<[Server: (address: IPAddress, expiry: NIODeadline)]> = Mutex([:])

  init(resolver: any NameResolver) {
    lookup = HostLookup(resolver: resolver, clock: ContinuousClock())
  }

  /// Returns an address of a server, and whether it was chosen for an earlier request. Such an address stays for as
  /// long as the name has it. Throws `NameResolutionError`, or the error of a connection.
  func address(of server: Server, for request: CloudRequest) async throws -> (address: IPAddress, isReused: Bool) {
    let last = chosen.withLock { $0[server] }
    if let last, last.expiry > .now() { return (last.address, true) }
    var found: [IPAddress] = []
    // One address of a server is enough, so a cut answer does not make the results of the lookup incomplete.
    try await PartialResults.$current.withValue(nil) {
      // By default, the system asks its second name server after 5 s.
      try await lookup.resolve(server.host, timeLimit: min(request.connectTimeout * 2, request.timeout)) { found += $0 }
    }
    // Credentials may go to localhost without TLS, so no name server may move it to another machine (RFC 6761).
    if server.host.withoutFinalDot == "localhost", !found.allSatisfy(\.isLoopback) { found = [.loopbackV4] }
    let address: IPAddress =
      if let last, found.contains(last.address) { last.address } else {
        try await firstReachable(among: found, of: server, timeout: min(request.connectTimeout, request.timeout))
      }
    chosen.withLock { chosen in
      if chosen.count >= Self.limit { chosen = [:] }
      chosen[server] = (address, .now() + TimeAmount(TransferLoop.idleTimeout))
    }
    return (address, address == last?.address)
  }

  /// Makes the next request choose again.
  func forget(_ server: Server) { chosen.withLock { $0[server] = nil } }

  /// Lets several addresses race as in RFC 8305, so that a dead one costs a quarter of a second.
  private func firstReachable(among addresses: [IPAddress], of server: Server, timeout: Duration) async throws
    -> IPAddress
  {
    let candidates: [(address: IPAddress, socket: SocketAddress)] = try addresses.prefix(Self.candidateLimit).map {
      ($0, try SocketAddress(packedIPAddress: ByteBuffer(bytes: $0.bytes), port: Int(server.port)))
    }
    guard let first = addresses.first else { throw NameResolutionError(name: server.host, reason: .notFound) }
    if candidates.count == 1 { return first }
    guard let turn = await Self.turns.take() else { throw CancellationError() }
    let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.any()
    let (winners, result) = AsyncThrowingStream.makeStream(of: IPAddress.self)
    // After a cancellation, the attempt keeps its turn until its timeout.
    ClientBootstrap(group: loop).connectTimeout(TimeAmount(timeout))
      .resolver(FixedResolver(addresses: candidates.map(\.socket), loop: loop))
      .connect(host: server.host, port: Int(server.port))
      .map { channel in
        defer { channel.close(promise: nil) }
        return candidates.first { $0.socket == channel.remoteAddress }?.address ?? first
      }
      .whenComplete { outcome in withExtendedLifetime(turn) { _ = result.yield(with: outcome) } }
    for try await winner in winners { return winner }
    throw CancellationError()
  }
}

/// Gives SwiftNIO addresses that are already known.
private struct FixedResolver: Resolver, Sendable {
  let addresses: [SocketAddress]
  let loop: any EventLoop

  func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    loop.makeSucceededFuture(addresses.filter { $0.protocol == .inet })
  }

  func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    loop.makeSucceededFuture(addresses.filter { $0.protocol == .inet6 })
  }

  func cancelQueries() {}
}
