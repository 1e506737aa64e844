/// A request about encryption keys that this node has sent to all members.
struct SentKeyRequest: Sendable {
  let request: KeyRingRequest
  /// The latest query for this request.
  var id: QueryID
  /// The live members that have not answered.
  var missing: Set<String>
  var responses: [String: KeyRingResponse] = [:]
  var remainingRepetitions = 2
}

/// A query that asks all members which address they know for this node's name.
struct NameQuery: Sendable {
  let id: QueryID
  /// A former address of this node, if the query looks for members that list it there as failed.
  let failedAddress: PeerAddress?
  /// The members that have answered.
  var responders: Set<String> = []
  /// The number of answers with an address.
  var answers = 0
  /// The number of answers with the address of this node.
  var votes = 0
}

/// The queries that a node has seen, those that it must answer, and its own.
struct Queries: Sendable {
  private(set) var clock: LamportClock = .init()
  /// The unanswered queries of other members about encryption keys.
  private(set) var keyRingQueries: [QueryID: QueryMessage] = [:]
  var sentKeyRequest: SentKeyRequest?
  var nameQuery: NameQuery?
  private var seen: LamportRing<UInt32> = LamportRing(size: GossipLimits.ring, depth: GossipLimits.ringSlot)

  mutating func witness(_ time: UInt64) { clock.witness(time) }

  /// Returns the time for a query of this node.
  mutating func tick() -> UInt64 { clock.tick() }

  /// Records a query. Returns whether it is new.
  mutating func insert(_ query: QueryMessage) -> Bool {
    clock.witness(query.time)
    return seen.insert(query.id, at: query.time, clock: clock.time)
  }

  /// Stores a query until it is answered. Returns nil if there are too many.
  mutating func addKeyRingQuery(_ query: QueryMessage) -> QueryID? {
    guard keyRingQueries.count < GossipLimits.keyRingQueries else { return nil }
    let id = QueryID(time: query.time, number: query.id)
    keyRingQueries[id] = query
    return id
  }

  mutating func removeKeyRingQuery(_ id: QueryID) -> QueryMessage? { keyRingQueries.removeValue(forKey: id) }
}
