import JoinDiscovery
import JoinPrimitives

/// A seed in the output of `discover --json`.
struct SeedDocument: Encodable {
  /// The address, with the port if it is known.
  let address: String
  /// The address without port and brackets.
  let host: String
  /// The port; null if it is not known.
  let port: UInt16?
  /// The name in the cloud or in DNS; null if it is not known.
  let name: String?
  /// The entry that found the seed, without secrets.
  let entry: String
  /// The result of `--probe`; missing without this option.
  let probe: String?

  init(_ seed: Seed, entry: String, probe: String?) {
    address = seed.endpoint.description
    host = seed.address.description
    port = seed.port
    name = seed.name
    self.entry = entry
    self.probe = probe
  }

  private enum CodingKeys: CodingKey {
    case address, host, port, name, entry, probe
  }

  func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(address, forKey: .address)
    try container.encode(host, forKey: .host)
    try container.encode(port, forKey: .port)
    try container.encode(name, forKey: .name)
    try container.encode(entry, forKey: .entry)
    try container.encodeIfPresent(probe, forKey: .probe)
  }
}

/// The result of one entry in the output of `discover --json`.
struct EntryDocument: Encodable {
  struct Skipped: Encodable {
    let reason: String
    let count: Int
  }

  /// The entry without secrets.
  let entry: String
  /// The number of seeds.
  let found: Int
  /// The reasons why rows, for example machines, were skipped.
  let skipped: [Skipped]
  let warnings: [String]
  /// The error of the lookup; null if it succeeded.
  let error: String?
  /// The duration in milliseconds.
  let elapsed: Int

  init(_ report: EntryReport) {
    entry = report.entry
    found = report.found
    skipped = report.skipped.map { Skipped(reason: $0.reason, count: $0.count) }
    warnings = report.warnings
    error = report.error.map { "\($0)" }
    let (seconds, attoseconds) = report.elapsed.components
    elapsed = Int(seconds) * 1000 + Int(attoseconds / 1_000_000_000_000_000)
  }

  private enum CodingKeys: String, CodingKey {
    case entry, found, skipped, warnings, error
    case elapsed = "elapsed_ms"
  }

  func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(entry, forKey: .entry)
    try container.encode(found, forKey: .found)
    try container.encode(skipped, forKey: .skipped)
    try container.encode(warnings, forKey: .warnings)
    try container.encode(error, forKey: .error)
    try container.encode(elapsed, forKey: .elapsed)
  }
}
