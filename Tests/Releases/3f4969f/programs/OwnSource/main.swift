// Written against the products RetryJoin and JoinDiscovery of 3f4969f: the retry loop with an own source of seeds. It
// gives up, and joins after a reload.
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import Logging
import RetryJoin

struct PortSource: SeedSource {
  let port: UInt16
  var text: String { "port \(port)" }

  func lookUp(report: @escaping @Sendable (SeedPage) async throws -> Void) async -> EntryReport {
    try? await report(SeedPage(seeds: [Seed(.loopbackV4, port: port)], rows: 1))
    return EntryReport(entry: text, found: 1, rows: 1, noun: "port")
  }
}

/// Only port 2 accepts this node.
actor PickyDriver: MembershipDriver {
  static let name = "picky"

  private let news = AsyncStream.makeStream(of: MembershipEvent.self)
  private var all = [Member(name: "example", address: .loopbackV4, port: 8946)]

  var localMember: Member? { all[0] }
  nonisolated var events: AsyncStream<MembershipEvent> { news.stream }

  func run() { news.continuation.yield(.available) }
  func members() -> [Member] { all }
  func setTags(_ tags: [String: String]) {}
  func leave() {}

  nonisolated func join(_ seeds: [Seed]) -> AsyncStream<SeedOutcome> {
    AsyncStream { outcomes in
      Task {
        for seed in seeds { outcomes.yield(SeedOutcome(seed: seed, result: await dial(seed))) }
        outcomes.finish()
      }
    }
  }

  private func dial(_ seed: Seed) -> SeedOutcome.Result {
    guard seed.port == 2 else { return .refused }
    guard all.count == 1 else { return .spare }
    all.append(Member(name: "other", address: seed.address, port: 2))
    news.continuation.yield(.changed(all))
    return .joined(name: "other")
  }
}

let driver = PickyDriver()
let service = RetryJoinService(
  sources: [PortSource(port: 1)], driver: driver,
  configuration: RetryJoinConfiguration(maxAttempts: 1, onExhausted: .standalone), seed: 1,
  logger: Logger(label: "example") { _ in SwiftLogNoOpLogHandler() },
  localNode: { LocalNode(joinPort: 8946, addresses: OwnAddresses(bound: HostPort(.loopbackV4, port: 8946))) },
  peersFile: PeersFile(dataDirectory: CommandLine.arguments[1], nodeName: "example") { "fingerprint" })
await driver.run()
let loop = Task { try await service.run() }
while !service.status.hasGivenUp { try await Task.sleep(for: .milliseconds(10)) }
print(service.status.entries.map(\.text), service.status.nextTry == nil)
service.reload([PortSource(port: 2)])
service.wake()
// The outcome of the join and the list of members reach the loop in any order.
while service.status.phase != .joined || service.status.liveMembers == 0 {
  try await Task.sleep(for: .milliseconds(10))
}
print(service.status.entries.map(\.text), service.status.liveMembers)
loop.cancel()
