/// Messages to send with other packets and with gossip, until each was sent often enough.
///
/// The order is that of memberlist: first the fewest transmits, then the longest message, then the newest.
struct BroadcastQueue: Sendable {
  typealias MessageID = UInt64
  /// The identifier of a message that was not queued.
  static let notQueued: MessageID = 0

  /// The position of an entry in the queue; the lowest comes first.
  private struct Rank: Comparable {
    var transmits = 0
    let size: Int
    let id: MessageID

    static func < (left: Rank, right: Rank) -> Bool {
      (left.transmits, right.size, right.id) < (right.transmits, left.size, left.id)
    }
  }

  private struct Entry {
    var rank: Rank
    /// The node that the message is about. A newer message about the same node replaces this one.
    let subject: String?
    let bytes: [UInt8]
    let minimumTransmits: Int
  }

  /// Sorted by rank.
  private var entries: [Entry] = []
  private var ranksBySubject: [String: Rank] = [:]
  private var lastID: MessageID = 0
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  var isEmpty: Bool { entries.isEmpty }
  var count: Int { entries.count }

  func contains(_ id: MessageID) -> Bool { entries.contains { $0.rank.id == id } }

  /// Adds a message. If the queue is full, the message with the most transmits is dropped.
  ///
  /// - Parameter minimumTransmits: how many times the message is sent at least, however small the cluster is.
  mutating func add(
    _ bytes: [UInt8], about subject: String? = nil, minimumTransmits: Int = 0
  ) -> (id: MessageID, dropped: Int) {
    if let subject, let rank = ranksBySubject[subject] { remove(at: index(of: rank)) }
    let isFull = entries.count == limit
    if isFull { remove(at: entries.count - 1) }
    lastID += 1
    insert(
      Entry(
        rank: Rank(size: bytes.count, id: lastID), subject: subject, bytes: bytes, minimumTransmits: minimumTransmits))
    return (lastID, isFull ? 1 : 0)
  }

  /// Returns the next messages that fit into `room`, each with its overhead in a compound, and counts them as sent.
  /// Messages that were sent often enough are removed.
  mutating func take(room: inout Int, maximumCount: Int, transmitLimit: Int) -> [[UInt8]] {
    var taken: [Int] = []
    for (index, entry) in entries.enumerated() where taken.count < maximumCount {
      let cost = entry.bytes.count + Packet.partOverhead
      guard cost <= room else { continue }
      room -= cost
      taken.append(index)
    }
    let sent = taken.map { entries[$0] }
    for index in taken.reversed() { remove(at: index) }
    for var entry in sent {
      entry.rank.transmits += 1
      insert(entry)
    }
    removeFinished(transmitLimit)
    return sent.map(\.bytes)
  }

  private mutating func removeFinished(_ transmitLimit: Int) {
    // The last entry has the most transmits. It is usually below the limit.
    guard let last = entries.last, last.rank.transmits >= transmitLimit else { return }
    let isFinished = { (entry: Entry) in entry.rank.transmits >= max(transmitLimit, entry.minimumTransmits) }
    for entry in entries where isFinished(entry) { if let subject = entry.subject { ranksBySubject[subject] = nil } }
    entries.removeAll(where: isFinished)
  }

  private mutating func insert(_ entry: Entry) {
    if let subject = entry.subject { ranksBySubject[subject] = entry.rank }
    entries.insert(entry, at: index(of: entry.rank))
  }

  private mutating func remove(at index: Int) {
    if let subject = entries.remove(at: index).subject { ranksBySubject[subject] = nil }
  }

  /// The index of the entry with this rank, or the index at which to insert it.
  private func index(of rank: Rank) -> Int {
    var (low, high) = (0, entries.count)
    while low < high {
      let middle = (low + high) / 2
      if entries[middle].rank < rank { low = middle + 1 } else { high = middle }
    }
    return low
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
