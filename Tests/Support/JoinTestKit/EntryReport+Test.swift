package import JoinDiscovery

extension EntryReport {
  /// Returns the report of a lookup that has used the defaults of `addr_type` and `region`.
  package static func withDefaults(found: Int, entry: String = "provider=example") -> EntryReport {
    var report = EntryReport(entry: entry, found: found, listsMachines: true)
    report.defaults = [
      UsedDefault(OptionSpec(key: "addr_type", summary: ""), "one kind of address is used", explains: [.noAnswer]),
      UsedDefault(OptionSpec(key: "region", summary: ""), "one region is searched", explains: [.noOtherNode]),
    ]
    return report
  }
}
