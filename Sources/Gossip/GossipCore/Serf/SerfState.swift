internal import JoinPrimitives

/// Serf's part of a push/pull: the clocks, the members that are leaving or have left, and the latest user events.
struct SerfState: Sendable, Hashable {
  /// The events of one Lamport time.
  struct Events: Sendable, Hashable {
    var time: UInt64
    var events: [Event]
  }

  struct Event: Sendable, Hashable {
    var name: String
    var payload: [UInt8]
  }

  var time: UInt64
  /// The Lamport time of the latest intent about each member.
  var statusTimes: [String: UInt64] = [:]
  var leftMembers: [String] = []
  var eventTime: UInt64
  var events: [Events] = []
  var queryTime: UInt64
  /// The number of skipped entries: names that are too long, and invalid events.
  private(set) var malformedEntries = 0
}

extension SerfState: WireMessage {
  static let arrayOrder = ["LTime", "StatusLTimes", "LeftMembers", "EventLTime", "Events", "QueryLTime"]

  init(_ fields: WireFields) throws(WireError) {
    time = try fields.number("LTime")
    eventTime = try fields.number("EventLTime")
    queryTime = try fields.number("QueryLTime")
    guard let times = (fields["StatusLTimes"] ?? .null).pairs else { throw .badField("StatusLTimes") }
    statusTimes.reserveCapacity(min(times.count, WireLimits.nodes))
    for pair in times {
      guard let time = pair.value.integer(UInt64.self) else { throw .badField("StatusLTimes") }
      if let name = acceptedName(pair.key) { statusTimes[name] = time }
    }
    leftMembers = try fields.list("LeftMembers").compactMap { acceptedName($0) }
    for value in try fields.list("Events") where value != .null {
      if let slot = Events(value, malformedEntries: &malformedEntries) { events.append(slot) }
    }
  }

  /// Returns a name if it is short enough. A longer one counts as malformed.
  private mutating func acceptedName(_ value: MessagePackValue) -> String? {
    if value.bytes?.count ?? 0 <= WireLimits.name { return value.string }
    malformedEntries += 1
    return nil
  }

  var body: MessagePackValue {
    .fields([
      "EventLTime": .unsigned(eventTime), "Events": .array(events.map(\.value)), "LTime": .unsigned(time),
      "LeftMembers": .array(leftMembers.sorted().map { .string($0) }), "QueryLTime": .unsigned(queryTime),
      "StatusLTimes": .map(
        statusTimes.sorted { $0.key < $1.key }.map { .init(key: .string($0.key), value: .unsigned($0.value)) }),
    ])
  }
}

extension SerfState.Event {
  init(_ value: MessagePackValue) throws(WireError) {
    let fields = try WireFields(value, arrayOrder: ["Name", "Payload"])
    name = try fields.string("Name")
    payload = try fields.bytes("Payload")
  }
}

extension SerfState.Events {
  init?(_ value: MessagePackValue, malformedEntries: inout Int) {
    guard let fields = try? WireFields(value, arrayOrder: ["LTime", "Events"]),
      let time = try? fields.number("LTime") as UInt64,
      let list = try? fields.list("Events")
    else {
      malformedEntries += 1
      return nil
    }
    self.time = time
    events = list.compactMap { try? SerfState.Event($0) }
    malformedEntries += list.count - events.count
  }

  var value: MessagePackValue {
    let list = events.map { event -> MessagePackValue in
      .fields(["Name": .string(event.name), "Payload": .bytesOrNull(event.payload)])
    }
    return .fields(["Events": .array(list), "LTime": .unsigned(time)])
  }
}
