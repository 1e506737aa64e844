internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import NIOCore
internal import Synchronization

/// Writes the responses that list members, which are megabytes long in a large cluster.
///
/// One list is written at a time, outside of Swift's cooperative thread pool, so no other request waits for it.
final class MemberLists: Sendable {
  /// A JSON array, and the number of its elements.
  struct List: Sendable {
    let json: ByteBuffer
    let count: Int
  }

  private struct Caches {
    var members: JSONArrayCache<MemberStatus> = .init()
    /// Only the labels of the targets, since each job of Prometheus may ask for another port.
    var labels: JSONArrayCache<Member> = .init()
  }

  private let readMembers: @Sendable () async throws -> [MemberStatus]
  private let turns: Turns = .init()
  private let caches: Mutex<Caches> = .init(Caches())

  init(readMembers: @escaping @Sendable () async throws -> [MemberStatus]) {
    self.readMembers = readMembers
  }

  /// Returns all members. Throws the error of `readMembers`, or `CancellationError` once `isWanted` returns false.
  func members(while isWanted: @escaping @Sendable () -> Bool) async throws -> List {
    try await inTurn(while: isWanted) { members, caches in
      let json = try caches.members.array(of: members, name: \.member.name, while: isWanted) { $0 }
      return List(json: json, count: members.count)
    }
  }

  /// Returns a target for Prometheus for each member that has one of these states. Throws like `members`.
  func targets(
    at port: UInt16, in states: Set<Member.Status>, while isWanted: @escaping @Sendable () -> Bool
  ) async throws -> List {
    try await inTurn(while: isWanted) { all, caches in
      let members = all.map(\.member).filter { states.contains($0.status) }
      let json = try caches.labels.array(of: members, name: \.name, while: isWanted) {
        TargetGroup($0, port: port).labels
      } embedding: { labels, member in
        TargetGroup.json(labels: labels, target: HostPort(member.address, port: port))
      }
      return List(json: json, count: members.count)
    }
  }

  private func inTurn(
    while isWanted: @Sendable () -> Bool, write: @Sendable ([MemberStatus], inout Caches) throws -> List
  ) async throws -> List {
    guard let turn = await turns.take(), isWanted() else { throw CancellationError() }
    defer { withExtendedLifetime(turn) {} }
    return try await withTaskExecutorPreference(BlockingExecutor.shared) {
      let members = try await readMembers()
      return try caches.withLock { try write(members, &$0) }
    }
  }
}
