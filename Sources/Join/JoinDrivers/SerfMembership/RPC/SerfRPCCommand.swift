internal import JoinPrimitives

/// A command of Serf's RPC protocol, version 1.
///
/// The responses do not say whether a body follows their header. This depends on the command.
struct SerfRPCCommand: Sendable {
  /// The data after the header of a successful response.
  enum Answer: Sendable, Hashable {
    case none
    /// One object follows the header, even if the header contains an error.
    case body
    /// Records with headers of their own, until the connection ends.
    case records
  }

  /// The time limits for responses.
  struct Deadlines: Sendable {
    /// The limit for commands that need no other node.
    var simple = Duration.seconds(10)
    /// The limit for a join. The agent waits ten seconds for a silent seed, and may be busy with another client's join.
    var join = Duration.seconds(60)
  }

  let name: String
  var body: MessagePackValue?
  var answer: Answer = .none
  var isJoin: Bool = false

  /// Returns the time limit for the command.
  func deadline(_ deadlines: Deadlines) -> Duration { isJoin ? deadlines.join : deadlines.simple }

  /// Returns the header, followed by the body if there is one.
  func encoded(sequence: UInt64) -> [UInt8] {
    var bytes = MessagePackValue.fields(["Command": .string(name), "Seq": .unsigned(sequence)]).encoded
    body?.encode(into: &bytes)
    return bytes
  }

  /// The first command of a connection.
  static let handshake = SerfRPCCommand(name: "handshake", body: .fields(["Version": .unsigned(1)]))
  /// Lists the members.
  static let members = SerfRPCCommand(name: "members", answer: .body)
  /// Reads statistics, which contain the name of the agent.
  static let stats = SerfRPCCommand(name: "stats", answer: .body)
  /// Subscribes to the events of members.
  static let memberEvents = SerfRPCCommand(
    name: "stream",
    body: .fields(["Type": .string("member-join,member-leave,member-failed,member-update,member-reap")]),
    answer: .records
  )

  /// The second command if the agent has a key.
  static func auth(_ key: Secret) -> SerfRPCCommand {
    SerfRPCCommand(name: "auth", body: .fields(["AuthKey": .string(key.reveal())]))
  }

  /// Lets the agent join a seed.
  static func join(_ endpoint: HostPort) -> SerfRPCCommand {
    SerfRPCCommand(
      name: "join", body: .fields(["Existing": .array([.string("\(endpoint)")]), "Replay": .bool(false)]),
      answer: .body,
      isJoin: true
    )
  }

  /// Changes tags of the agent's node.
  static func tags(set: [String: String], delete: [String]) -> SerfRPCCommand {
    let pairs = set.sorted { $0.key < $1.key }.map {
      MessagePackValue.Pair(key: .string($0.key), value: .string($0.value))
    }
    return SerfRPCCommand(
      name: "tags",
      body: .fields(["Tags": .map(pairs), "DeleteTags": .array(delete.sorted().map(MessagePackValue.string))])
    )
  }
}
