internal import GossipCore

/// The reason why the program and a seed cannot be joined for now.
enum Obstacle: Sendable, Equatable, CustomStringConvertible {
  /// The seed is a Dkron that cannot work yet.
  case startingDkron
  /// Each side lists a live member with this name. If these two meet, Serf's members vote, and the loser shuts down.
  case duplicateName(String, atProgram: PeerAddress, atSeed: PeerAddress)
  /// One side still has the record of a former member with the name of the other side.
  case formerOwner(String, at: PeerAddress, newAddress: PeerAddress)
  /// One side lists a server as alive that does not answer. The servers of the other side would give it a vote.
  case silentServer(String, at: PeerAddress)

  static let seedHasLeft: String = "the seed has left its cluster; restart it, or remove it from the entries"
  static let startingDkronCause: String = "is a Dkron that has not finished its start, since it lacks the tag port"
  static let startingDkronRemedy: String =
    "if this lasts, remove Dkron's own retry-join and restart it: it usually waits for one of those addresses"

  /// Finds the obstacle that the states of the program and of a seed with this name show; nil if there is none.
  init?(between program: ProgramState, and seed: RemoteState, named name: String?) {
    let moved: [(own: NodeState, other: NodeState)] = program.state.nodes.values.compactMap { own in
      seed.nodes[own.name].flatMap { $0.address.hasSameEndpoint(as: own.address) ? nil : (own, $0) }
    }.sorted { $0.own.name < $1.own.name }
    if let name, seed.showsStartingDkron(named: name) {
      self = .startingDkron
    } else if let (own, other) = moved.first(where: { !$0.own.state.isDeadOrLeft && !$0.other.state.isDeadOrLeft }) {
      self = .duplicateName(own.name, atProgram: own.address, atSeed: other.address)
    } else if let (own, other) = moved.first(where: { $0.own.name == program.record.name }) {
      self = .formerOwner(own.name, at: other.address, newAddress: own.address)
    } else if let (own, other) = moved.first(where: { $0.own.name == name && $0.own.state.isDeadOrLeft }) {
      self = .formerOwner(own.name, at: own.address, newAddress: other.address)
    } else {
      return nil
    }
  }

  var isSilentServer: Bool { if case .silentServer = self { true } else { false } }

  var isDuplicateName: Bool { if case .duplicateName = self { true } else { false } }

  /// Whether a join would do harm. With a former owner, it is tried, since some programs free a name early.
  var forbidsJoin: Bool { self == .startingDkron || isDuplicateName }

  var description: String {
    switch self {
    case .startingDkron: "the seed \(Self.startingDkronCause); \(Self.startingDkronRemedy)"
    case .duplicateName(let name, let own, let other):
      "name conflict: the program lists '\(name)' at \(own), and the seed at \(other); give one of them another name, "
        + "or wait if one has replaced the other"
    case .formerOwner(let name, let former, let new):
      "name conflict: '\(name)' at \(new) is not accepted yet, because a member at \(former) had this name; wait, "
        + "since such a record is usually removed after 30 s"
    case .silentServer(let name, let address):
      "the server '\(name)' at \(address) is listed as alive, but does not answer; wait until its cluster has noticed "
        + "that, since other servers would count its vote"
    }
  }
}
