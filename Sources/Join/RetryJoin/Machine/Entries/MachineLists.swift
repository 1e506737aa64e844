import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// Notices which servers have vanished from the entries that list running machines, such as a query of a cloud. That is
/// evidence that these servers have stopped.
struct MachineLists: Sendable {
  /// The addresses that a lookup has found. Only their hashes are kept, since there may be many thousands.
  private struct Addresses: Sendable {
    private var hashes: Set<Int> = []

    mutating func add(_ seeds: [Seed]) { hashes.formUnion(seeds.lazy.map(\.endpoint.hashValue)) }

    func contains(_ server: KnownNode) -> Bool {
      hashes.contains(server.endpoint.hashValue) || hashes.contains(HostPort(server.address, port: nil).hashValue)
    }
  }

  private struct List: Sendable {
    /// What the running lookup has found so far.
    var pages: Addresses = .init()
    /// What the last lookup that has not failed has found.
    var machines: Addresses = .init()
    /// Whether the last lookup was complete.
    var isComplete: Bool = false
    /// The servers that any lookup has found.
    var servers: Set<KnownNode> = []

    mutating func note(_ known: [KnownNode]) {
      if servers.count > MachineLists.serverLimit { servers.formIntersection(known) }
      servers.formUnion(known.filter(machines.contains))
    }
  }

  /// The number of servers above which a list drops those that the node no longer knows.
  private static let serverLimit: Int = 128

  /// The lists, by the index of their entry.
  private var lists: [Int: List] = [:]

  /// The servers that a complete list has had before, and that no list has now.
  var stoppedServers: Set<KnownNode> {
    Set(lists.values.filter(\.isComplete).flatMap(\.servers)).filter { server in
      !lists.values.contains { $0.machines.contains(server) || $0.pages.contains(server) }
    }
  }

  mutating func receive(_ page: [Seed], from entry: Int) { lists[entry, default: List()].pages.add(page) }

  /// Ends the lookup of an entry. `servers` are those that the node knows at present.
  mutating func finishLookup(of entry: Int, with report: EntryReport, servers: [KnownNode]) {
    guard var list = lists.removeValue(forKey: entry), report.coverage != nil || report.error != nil else { return }
    let found = exchange(&list.pages, with: Addresses())
    if report.error == nil { list.machines = found }
    list.isComplete = report.coverage == .complete
    list.note(servers)
    lists[entry] = list
  }

  /// Records which of these servers the lists have. A node usually learns only after a lookup which seeds are servers.
  mutating func note(_ servers: [KnownNode]) {
    for index in lists.values.indices { lists.values[index].note(servers) }
  }

  /// Keeps the lists of the entries that a reload has kept. `newIndices` has the new index of each former entry.
  mutating func reload(_ newIndices: [Int?]) {
    var kept: [Int: List] = [:]
    for (index, var list) in lists.sorted(by: { $0.key < $1.key }) {
      list.pages = Addresses()
      if let new = newIndices[index] { kept[new] = list }
    }
    lists = kept
  }
}
