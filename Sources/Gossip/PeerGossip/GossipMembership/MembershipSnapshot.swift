internal import GossipCore
internal import HashTreeCollections
internal import JoinMembership
internal import JoinPrimitives
internal import Synchronization

/// The latest state of the node, which all tasks can read, and the stream of membership events.
///
/// An update takes the same time in a cluster of any size. Only `members` lists them all.
final class MembershipSnapshot: Sendable {
  private struct State {
    var local: Member?
    var members: MemberDirectory = .init()
    var live: LiveMembers = .init()
    var isAccepted = false
    var isReachable: Bool = false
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
  var members: [Member] { state.withLock { $0.members }.sorted }
  var liveMembers: LiveMembers { state.withLock { $0.isAccepted ? $0.live : LiveMembers() } }
  /// Whether another member has accepted this node.
  var isAccepted: Bool { state.withLock { $0.isAccepted } }
  /// The statistics of the node; nil before it runs.
  var statistics: GossipStatistics? { state.withLock { $0.statistics } }

  func member(_ name: String) -> Member? { state.withLock { $0.members[name] } }
  func isUnreachable(hasJoined: Bool) -> Bool { state.withLock { !$0.isReachable && (hasJoined || $0.live.count > 0) } }

  /// Returns the name of the other member that is alive at an address; nil before a member has accepted this node.
  func joinedName(at endpoint: HostPort) -> String? {
    state.withLock { state in
      state.isAccepted ? state.live.names[endpoint]?.filter { state.members[$0]?.status == .alive }.min() : nil
    }
  }

  /// Stores the state of the node. `changes` are all changes of other members since the last update.
  func update(from node: GossipNode, after changes: [MemberChange] = []) {
    let (local, members): (Member, MemberDirectory) = (node.localMember, node.directory)
    state.withLock { state in
      for name in Set(changes.map(\.member.name)) where name != local.name {
        if let old = state.members[name] { state.live.remove(old) }
        if let new = members[name] { state.live.insert(new) }
      }
      state.local = local
      state.members = members
      state.isAccepted = node.isAccepted
      state.isReachable = node.isReachable
    }
  }

  func updateStatistics(from node: GossipNode) {
    let statistics = node.statistics
    state.withLock { $0.statistics = statistics }
  }

  func send(_ event: MembershipEvent) { continuation.yield(event) }
}
