/// The names of the members of the last three days.
///
/// A name stays when its member has gone. After all nodes have restarted, the first few that a node meets would
/// otherwise replace the names by which it recognizes the rest.
struct SavedNames: Sendable, Equatable {
  /// The most names. The oldest are dropped.
  static let limit: Int = 256

  /// When each member was last alive, in seconds since 1970.
  private(set) var times: [String: Int64] = [:]

  init() {}

  /// Keeps those of the names in a file that are within the limits.
  init(_ times: [String: Int64], at now: Int64) {
    self.times = times.filter { $0.value <= now }
    add([], at: now)
  }

  func names(at now: Int64) -> Set<String> { Set(times.filter { $0.value >= now - PeersFile.longestAge }.keys) }

  /// Records that these members are alive.
  mutating func add(_ live: some Sequence<String>, at now: Int64) {
    // The gossip protocols allow no longer name.
    let live: Set<String> = Set(live.filter { $0.utf8.count <= 512 })
    times = times.filter { $0.value >= now - PeersFile.longestAge && !live.contains($0.key) }
    let surplus: Int = times.count + live.count - Self.limit
    if surplus > 0 { for (name, _) in times.sorted(by: { $0.value < $1.value }).prefix(surplus) { times[name] = nil } }
    for name in live { times[name] = now }
  }
}
