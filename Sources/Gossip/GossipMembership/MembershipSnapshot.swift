internal import GossipCore
internal import JoinMembership
internal import Synchronization

/// The latest state of the node, which all tasks can read, and the stream of membership events.
final class MembershipSnapshot: Sendable {
  private struct State {
    var local: Member?
    var members: [Member] = []
    var isAccepted = false
    var statistics: GossipStatistics?
  }

  let events: AsyncStream<MembershipEvent>
  private let continuation: AsyncStream<MembershipEvent>.Continuation
  private let state = Mutex(State())

  init() {
    (events, continuation) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
  }

  /// This node; nil before it runs.
  var local: Member? { state.withLock { $0.local } }
  /// All members, sorted by name, including this node; empty before it runs.
  var members: [Member] { state.withLock { $0.members } }
  /// All members, but none before a member has accepted this node.
  var joinedMembers: [Member] { state.withLock { $0.isAccepted ? $0.members : [] } }
  /// Whether another member has accepted this node.
  var isAccepted: Bool { state.withLock { $0.isAccepted } }
  /// The statistics of the node; nil before it runs.
  var statistics: GossipStatistics? { state.withLock { $0.statistics } }

  func update(from node: GossipNode) {
    let (local, members) = (node.localMember, node.members)
    state.withLock { state in
      state.local = local
      state.members = members
      state.isAccepted = node.isAccepted
    }
  }

  func updateStatistics(from node: GossipNode) {
    let statistics = node.statistics
    state.withLock { $0.statistics = statistics }
  }

  func send(_ event: MembershipEvent) { continuation.yield(event) }
}
