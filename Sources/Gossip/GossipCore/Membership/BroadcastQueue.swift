/// Messages to send with other packets and with gossip, until each was sent often enough.
///
/// The order is that of memberlist: first the fewest transmits, then the longest message, then the newest.
struct BroadcastQueue: Sendable {
  typealias MessageID = UInt64
  /// The identifier of a message that was not queued.
  static let notQueued: MessageID = 0

  /// The position of a message in the queue; the lowest comes first.
  private struct Rank: Comparable {
    var transmits = 0
    let size: Int
    let id: MessageID
    let minimumTransmits: Int

    static func < (left: Rank, right: Rank) -> Bool {
      (left.transmits, right.size, right.id) < (right.transmits, left.size, left.id)
    }
  }

  private struct Message {
    /// The node that the message is about. A newer message about the same node replaces this one.
    let subject: String?
    let bytes: [UInt8]
  }

  /// Sorted. Each packet changes their order, so they are plain numbers, which are cheap to move.
  private var ranks: [Rank] = []
  private var messages: [MessageID: Message] = [:]
  private var idsBySubject: [String: MessageID] = [:]
  private var lastID: MessageID = 0
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  var isEmpty: Bool { ranks.isEmpty }
  var count: Int { ranks.count }

  func contains(_ id: MessageID) -> Bool { messages[id] != nil }

  /// Adds a message. If the queue is full, the message with the most transmits is dropped.
  ///
  /// - Parameter minimumTransmits: how many times the message is sent at least, however small the cluster is.
  mutating func add(
    _ bytes: [UInt8], about subject: String? = nil, minimumTransmits: Int = 0
  ) -> (id: MessageID, dropped: Int) {
    if let subject, let old = idsBySubject[subject], let index = ranks.firstIndex(where: { $0.id == old }) {
      forget(ranks.remove(at: index).id)
    }
    let isFull = ranks.count == limit
    if isFull { forget(ranks.removeLast().id) }
    lastID += 1
    messages[lastID] = Message(subject: subject, bytes: bytes)
    if let subject { idsBySubject[subject] = lastID }
    let rank = Rank(size: bytes.count, id: lastID, minimumTransmits: minimumTransmits)
    ranks.insert(rank, at: ranks.firstIndex { rank < $0 } ?? ranks.count)
    return (lastID, isFull ? 1 : 0)
  }

  /// Returns the next messages that fit into `room`, each with its overhead in a compound, and counts them as sent.
  /// Messages that were sent often enough are removed.
  mutating func take(room: inout Int, maximumCount: Int, transmitLimit: Int) -> [[UInt8]] {
    var taken: [[UInt8]] = []
    var (waiting, sent): ([Rank], [Rank]) = ([], [])
    waiting.reserveCapacity(ranks.count)
    for var rank in ranks {
      let cost: Int = rank.size + Packet.partOverhead
      let fits: Bool = cost <= room && taken.count < maximumCount
      if fits, let message = messages[rank.id] {
        room -= cost
        rank.transmits += 1
        taken.append(message.bytes)
      }
      if rank.transmits >= max(transmitLimit, rank.minimumTransmits) {
        forget(rank.id)
      } else if fits {
        sent.append(rank)
      } else {
        waiting.append(rank)
      }
    }
    // Both parts are sorted, so this only merges them.
    ranks = waiting + sent
    ranks.sort()
    return taken
  }

  private mutating func forget(_ id: MessageID) {
    if let subject = messages.removeValue(forKey: id)?.subject { idsBySubject[subject] = nil }
  }
}

/// The queues of a node, one for each kind of message.
struct BroadcastQueues: Sendable {
  /// The kinds, in the order in which they fill a packet.
  enum Kind: Int, CaseIterable { case states, intents, queries, events }

  private var queues: [BroadcastQueue] = Kind.allCases.map { _ in BroadcastQueue(limit: GossipLimits.broadcasts) }

  subscript(kind: Kind) -> BroadcastQueue { queues[kind.rawValue] }

  var isEmpty: Bool { queues.allSatisfy(\.isEmpty) }

  mutating func add(
    _ bytes: [UInt8], to kind: Kind, about subject: String?, minimumTransmits: Int
  ) -> (id: BroadcastQueue.MessageID, dropped: Int) {
    queues[kind.rawValue].add(bytes, about: subject, minimumTransmits: minimumTransmits)
  }

  /// Takes the messages that fit into a packet.
  mutating func take(room: Int, maximumCount: Int, transmitLimit: Int) -> [[UInt8]] {
    var room: Int = room
    return queues.indices.reduce(into: []) { taken, index in
      taken += queues[index].take(room: &room, maximumCount: maximumCount - taken.count, transmitLimit: transmitLimit)
    }
  }
}
