/// How much of one kind of work may go on at the same time, so that it leaves descriptors and threads for the others.
///
/// docs/internals/limits.md lists the shares.
package struct Share: Sendable {
  /// Connections to seeds.
  package static let dials = Share(1...4096, descriptorsForEach: 4)
  /// Connections to the HTTP server.
  package static let httpConnections = Share(4...256, descriptorsForEach: 8)
  /// Connections of commands.
  package static let commandConnections = Share(4...64, descriptorsForEach: 8)
  /// Streams that other members open. The upper bound is that of memberlist.
  package static let gossipStreams = Share(4...128, descriptorsForEach: 8)
  /// HTTP requests of lookups.
  package static let requests = Share(2...1024, descriptorsForEach: 8)
  /// DNS queries that do not go through the system's resolver.
  package static let queries = Share(2...1024, descriptorsForEach: 16)
  /// DNS queries beside those of the system's resolver, for answers that are too long for it.
  package static let fallbackQueries = Share(2...64, descriptorsForEach: 64)
  /// Calls of the system's resolver, for one choice of address families.
  package static let resolverCalls = Share(2...64, descriptorsForEach: 64, threadsForEach: 8)
  /// Programs. Each needs two descriptors, a thread and at least one process.
  static let programs = Share(2...256, descriptorsForEach: 32, threadsForEach: 8)
  /// Threads that read files.
  static let fileReads = Share(2...64, descriptorsForEach: 16, threadsForEach: 4)
  /// Threads that wait for a file that hangs.
  static let fileWaits = Share(1...64, threadsForEach: 4)
  /// Threads of the shared `BlockingExecutor`.
  static let blockingCalls = Share(2...64, threadsForEach: 4)

  /// The threads that an agent always has, and that therefore belong to no share.
  private static let permanentThreads: Int = 12

  private let bounds: ClosedRange<Int>
  private let descriptorsForEach: Int?
  private let threadsForEach: Int?

  /// Creates a share that allows one piece of work for each such number of descriptors and threads of the process.
  package init(_ bounds: ClosedRange<Int>, descriptorsForEach: Int? = nil, threadsForEach: Int? = nil) {
    self.bounds = bounds
    self.descriptorsForEach = descriptorsForEach
    self.threadsForEach = threadsForEach
  }

  /// The number that the present limits of the process allow.
  package var limit: Int {
    let byDescriptors: Int = descriptorsForEach.map { ProcessLimits.descriptors / $0 } ?? .max
    let byThreads: Int = threadsForEach.map { (ProcessLimits.threads - Self.permanentThreads) / $0 } ?? .max
    return max(bounds.lowerBound, min(bounds.upperBound, byDescriptors, byThreads))
  }

  /// What to do if work has waited in vain for its turn.
  var remedy: String {
    let fewer: String = "use fewer entries, or a shorter timeout= for those that hang"
    guard limit < bounds.upperBound else { return fewer }
    let lacksDescriptors: Bool = descriptorsForEach.map { ProcessLimits.descriptors / $0 <= limit } ?? false
    return "\((lacksDescriptors ? Shortage.descriptors : .threads).remedy), or \(fewer)"
  }
}
