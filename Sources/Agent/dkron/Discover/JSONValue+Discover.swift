import JoinDiscovery
import JoinPrimitives

// The objects in the output of `discover --json`.
extension JSONValue {
  /// Creates the object for a seed. `entry` has found it, and `probe` is the result of `--probe`.
  init(_ seed: Seed, entry: String, probe: String?) {
    let fields: [(key: String, value: JSONValue)] = [
      ("address", .string("\(seed.endpoint)")), ("host", .string("\(seed.address)")),
      ("port", seed.port.map { .literal("\($0)") } ?? .null), ("name", seed.name.map(Self.string) ?? .null),
      ("entry", .string(entry)),
    ]
    self = .object(fields + (probe.map { [("probe", .string($0))] } ?? []))
  }

  /// Creates the object for the result of an entry.
  init(_ report: EntryReport) {
    self = [
      "entry": .string(report.entry),
      "found": .literal("\(report.found)"),
      "skipped": .array(report.skipped.map { ["reason": .string($0.reason), "count": .literal("\($0.count)")] }),
      "warnings": .array(report.warnings.map(Self.string)),
      "error": report.error.map { .string("\($0)") } ?? .null,
      "complete": .literal("\(report.error == nil && !report.isIncomplete)"),
      "elapsed_ms": .literal("\(Int(report.elapsed / .milliseconds(1)))"),
    ]
  }
}
