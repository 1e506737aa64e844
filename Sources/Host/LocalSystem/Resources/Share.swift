/// How much of one kind of work may go on at the same time, so that it leaves descriptors and threads for the others.
///
/// All shares together must fit into the limits of the process. docs/internals/limits.md lists them.
package struct Share: Sendable {
  /// Connections to seeds.
  package static let dials = Share(1...4096, descriptorsForEach: 8)
  /// Connections to the HTTP server.
  package static let httpConnections = Share(4...256, descriptorsForEach: 16)
  /// Connections of commands.
  package static let commandConnections = Share(4...64, descriptorsForEach: 16)
  /// Streams that other members open. The upper bound is that of memberlist.
  package static let gossipStreams = Share(4...128, descriptorsForEach: 16)
  /// HTTP requests of lookups.
  package static let requests = Share(2...1024, descriptorsForEach: 16)
  /// Searches for the address of an HTTP server that accepts a connection. Each needs up to 16 descriptors.
  package static let addressRaces = Share(1...512, descriptorsForEach: 128)
  /// DNS queries that do not go through the system's resolver.
  static let queries = Share(2...1024, descriptorsForEach: 32)
  /// DNS queries beside those of the system's resolver, for answers that are too long for it.
  static let fallbackQueries = Share(2...64, descriptorsForEach: 64)
  /// Calls of the system's resolver, for one choice of address families.
  static let resolverCalls = Share(2...64, descriptorsForEach: 64, threadsForEach: 8)
  /// Programs. Each needs two descriptors, a thread and at least one process.
  static let programs = Share(2...256, descriptorsForEach: 32, threadsForEach: 8)

  /// The lowest limit of descriptors into which all shares of an agent fit.
  package static let minimumDescriptors: Int = 256
  /// The lowest limit of threads into which all shares of an agent fit.
  package static let minimumThreads: Int = reservedThreads + 16

  /// The descriptors that belong to no share, such as those of listening sockets and event loops.
  private static let reservedDescriptors: Int = 40
  /// The threads that belong to no share. Tasks have two priorities, and Dispatch starts up to one thread per core for
  /// each.
  private static let reservedThreads: Int = 24 + 2 * ProcessLimits.cores

  private let bounds: ClosedRange<Int>
  private let descriptorsForEach: Int?
  private let threadsForEach: Int?

  /// Creates a share that allows one piece of work for each such number of descriptors and threads of the process.
  init(_ bounds: ClosedRange<Int>, descriptorsForEach: Int? = nil, threadsForEach: Int? = nil) {
    self.bounds = bounds
    self.descriptorsForEach = descriptorsForEach
    self.threadsForEach = threadsForEach
  }

  /// The number that the limits of the process allow.
  package var limit: Int { max(bounds.lowerBound, min(bounds.upperBound, byDescriptors, byThreads)) }

  private var byDescriptors: Int {
    descriptorsForEach.map { (ProcessLimits.descriptors - Self.reservedDescriptors) / $0 } ?? .max
  }

  private var byThreads: Int { threadsForEach.map { (ProcessLimits.threads - Self.reservedThreads) / $0 } ?? .max }

  /// What to do if work has waited in vain for its turn.
  var remedy: String {
    let fewer: String = "use fewer entries, or a shorter timeout= for those that hang"
    guard limit < bounds.upperBound else { return fewer }
    return "\((byDescriptors <= limit ? Shortage.descriptors : .threads).remedy), or \(fewer)"
  }
}
