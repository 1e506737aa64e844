import JoinPrimitives
import LocalSystem

/// The content of an SRV record (RFC 2782): a host and port of a service.
struct ServiceRecord: Equatable {
  /// The name of the host. It has no labels if the service does not exist.
  let target: DNSName
  /// The port; nil if the record contains 0.
  let port: UInt16?
  /// The group that the record belongs to. Groups with a lower number are used first.
  let priority: UInt16
  /// The share of clients within the group that should use this host first.
  let weight: UInt16

  /// Reads a record; nil if it is not an SRV record.
  init?(_ record: DNSRecord) {
    guard case .service(let target, let port, let priority, let weight) = record.content else { return nil }
    self.target = target
    self.port = port == 0 ? nil : port
    self.priority = priority
    self.weight = weight
  }

  /// Returns the records in the order in which RFC 2782 lets a client use them: by priority, and within a priority in a
  /// random order in which records with a high weight tend to come first.
  static func inOrderOfUse(_ records: [ServiceRecord], using generator: inout SeededGenerator) -> [ServiceRecord] {
    var remaining = records.sorted { ($0.priority, $0.weight) < ($1.priority, $1.weight) }
    var ordered: [ServiceRecord] = []
    while let first = remaining.first {
      let group = remaining.prefix { $0.priority == first.priority }
      let totalWeight = group.reduce(0) { $0 + Int($1.weight) }
      // A random number from 0 to the total weight. It selects the first record at which the sum of the weights is at
      // least as high.
      var rest = Int(generator.fraction() * Double(totalWeight + 1))
      let index = group.firstIndex { record in
        rest -= Int(record.weight)
        return rest <= 0
      }
      ordered.append(remaining.remove(at: index ?? 0))
    }
    return ordered
  }
}
