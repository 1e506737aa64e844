internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives
internal import Logging

/// Logs the events of a node.
struct GossipLog: Sendable {
  private let logger: Logger
  /// A throttle for each message. Other nodes can cause many events of one kind, which must not suppress the others.
  private var throttles: [String: LogThrottle<GossipLogEvent>] = [:]
  private var keyThrottle = LogThrottle<String>()
  private var encryptionThrottle = LogThrottle<String>()

  init(logger: Logger) {
    self.logger = logger
  }

  func note(_ changes: [MemberChange]) {
    for change in changes {
      logger.log(
        level: change.kind == .updated || change.kind == .removed ? .debug : .info, "member \(change.kind.rawValue)",
        metadata: ["name": "\(change.member.name)", "address": "\(change.member.endpoint)"])
    }
  }

  mutating func note(_ event: GossipLogEvent, at now: GossipInstant) {
    let (level, message, fields) = Self.line(for: event)
    if throttles[message, default: LogThrottle()].note(event, at: now.offset) == nil { return }
    logger.log(level: level, "\(message)", metadata: fields)
  }

  /// The level, the message and the fields of a log line.
  private static func line(for event: GossipLogEvent) -> (Logger.Level, message: String, fields: Logger.Metadata) {
    switch event {
    case .nameConflict(let name, let known, let claimed, let isLasting):
      let hint = isLasting ? "give one of them another node-name" : "no action is needed if the node has moved"
      return (
        .warning, "name conflict", ["name": "\(name)", "address": "\(known)", "other": "\(claimed)", "hint": "\(hint)"]
      )
    case .nameConflictLost(let name, let votes, let answers):
      let hint = "give this node another node-name"
      return (.error, "name conflict lost", ["name": "\(name)", "votes": "\(votes) of \(answers)", "hint": "\(hint)"])
    case .refuted(let reporter?, let incarnation):
      return (.debug, "refutation sent", ["reporter": "\(reporter)", "incarnation": "\(incarnation)"])
    case .refuted(nil, let incarnation):
      let cause = "members remember an earlier run of this node"
      return (.debug, "refutation sent", ["cause": "\(cause)", "incarnation": "\(incarnation)"])
    case .refutedOften(let address):
      let hint = "correct advertise-addr, or open the port for UDP and TCP"
      return (.warning, "suspected repeatedly", ["address": "\(address)", "hint": "\(hint)"])
    case .answersOnlyOverStreams(let name):
      let hint = "open the gossip port for UDP in both directions, and check advertise-addr on both nodes"
      return (.warning, "member answers only over TCP", ["name": "\(name)", "hint": "\(hint)"])
    case .unreachableFrom(let seed):
      let hint = "open the gossip port of this node for UDP and TCP, and check its advertise-addr"
      return (.warning, "not reachable from seed", ["seed": "\(seed)", "hint": "\(hint)"])
    case .mergeRejected(let reason): return (.warning, "push/pull rejected", ["cause": "\(reason)"])
    case .commandRejected(let reason): return (.warning, "command rejected", ["cause": "\(reason)"])
    case .memberLimitReached: return (.warning, "too many members", ["cause": "new ones exceed the limit"])
    case .tagOmitted(let name):
      let hint = "use fewer or shorter tags: beside Dkron members, the tag rpc_addr needs 14 bytes"
      return (.warning, "tag not sent", ["name": "\(name)", "hint": "\(hint)"])
    }
  }

  /// Logs the result of a request about keys.
  mutating func note(_ request: KeyRingRequest, _ response: KeyRingResponse, at now: GossipInstant) {
    let action =
      switch request {
      case .install: "install"
      case .use: "use"
      case .remove: "remove"
      case .list: "list"
      }
    if response.succeeded {
      let (level, event): (Logger.Level, Logger.Message) =
        request == .list ? (.debug, "keys listed") : (.info, "key request done")
      logger.log(level: level, event, metadata: ["action": "\(action)"])
    } else if keyThrottle.note("\(action): \(response.message)", at: now.offset) != nil {
      logger.warning("key request failed", metadata: ["action": "\(action)", "cause": "\(response.message)"])
    }
  }

  mutating func noteEncryptionFailure(_ error: Explanation, at now: GossipInstant) {
    guard let count = encryptionThrottle.note("\(error)", at: now.offset) else { return }
    logger.error("cannot encrypt", metadata: ["cause": "\(error)", "count": "\(count)"])
  }
}

/// Counts events, and limits the log lines for equal events to one per minute.
struct LogThrottle<Key: Hashable & Sendable>: Sendable {
  private static var interval: Duration { .seconds(60) }
  /// The maximum number of different lines per minute. Keys can contain names from the network, so there can be any
  /// number of them.
  private static var limit: Int { 256 }

  private struct Record {
    var count: Int
    var loggedAt: Duration
  }

  private var records: [Key: Record] = [:]

  /// Counts an event. If it must be logged, returns how many equal events there were so far, else nil.
  mutating func note(_ key: Key, at now: Duration) -> Int? {
    if records.count >= Self.limit, records[key] == nil {
      records = records.filter { now - $0.value.loggedAt < Self.interval }
      if records.count >= Self.limit { return nil }
    }
    var record = records[key] ?? Record(count: 0, loggedAt: now - Self.interval)
    record.count += 1
    let isDue = now - record.loggedAt >= Self.interval
    if isDue { record.loggedAt = now }
    records[key] = record
    return isDue ? record.count : nil
  }
}
