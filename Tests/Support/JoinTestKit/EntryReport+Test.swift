package import JoinDiscovery

extension EntryReport {
  /// Returns the report of a lookup that has passed over a public address and another region.
  package static func withDefaults(found: Int, entry: String = "provider=example") -> EntryReport {
    var report = EntryReport(entry: entry, found: found, listsMachines: true)
    let alternatives = Alternatives()
    alternatives.add("addr_type=public_v4", gives: "203.0.113.5", for: .noAnswer)
    alternatives.add("region=R2", gives: "another endpoint", for: .noOtherNode)
    report.alternatives = alternatives.all
    return report
  }
}
