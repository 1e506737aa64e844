import DkronAgent
import JoinDiscovery
import JoinPrimitives

/// Writes the output of `dkron discover`: addresses to standard output, and progress and errors to standard error.
///
/// Both may be the same terminal, so the progress line is removed before other output.
actor DiscoverOutput {
  /// The probe result of a seed that accepts connections.
  static let answers = "answers"
  /// Removes the progress line from a terminal.
  static let clearLine = "\r\u{1B}[K"

  let format: DiscoverFormat
  private let showsProgress: Bool
  private let out: @Sendable (String) -> Void
  private let err: @Sendable (String) -> Void
  /// The hashes of the written addresses, which need less memory than the addresses. Nil if each address comes only
  /// once, as from a single entry.
  private var seenHashes: Set<Int>?
  private var isFirstSeed = true
  /// Whether a probe of any seed has succeeded.
  private(set) var hasAnswer = false
  private var total = (pages: 0, rows: 0, seeds: 0)
  private var isProgressShown = false

  /// Creates an output. `showsProgress` adds a progress line, which needs a terminal.
  init(
    format: DiscoverFormat, showsProgress: Bool, out: @escaping @Sendable (String) -> Void = StandardOutput.write,
    err: @escaping @Sendable (String) -> Void = StandardError.write
  ) {
    self.format = format
    self.showsProgress = showsProgress
    self.out = out
    self.err = err
  }

  func begin(entryCount: Int) {
    // Without their ports, addresses of one entry can be equal, too.
    if entryCount > 1 || format == .ip { seenHashes = [] }
    switch format {
    case .json: write("{\"seeds\":[\n")
    case .fileSD: write("[\n")
    case .text, .ip: break
    }
  }

  func updateProgress(_ page: SeedPage) {
    total.pages += 1
    total.rows += page.rowCount
    total.seeds += page.seeds.count
    guard showsProgress else { return }
    err("\(Self.clearLine)pages: \(total.pages), rows: \(total.rows), found: \(total.seeds) …")
    isProgressShown = true
  }

  /// Writes the seeds of a page. One call for all of them is faster than one call for each.
  func add(_ seeds: [Seed], from entry: String) {
    for seed in seeds { add(seed, from: entry, probe: nil) }
  }

  /// Writes a seed, unless it was already written. `probe` is the result of its probe; nil without `--probe`.
  func add(_ seed: Seed, from entry: String, probe: String?) {
    let failure = probe == Self.answers ? nil : probe
    let address = format == .ip && failure == nil ? HostPort(seed.address, port: nil) : seed.endpoint
    if let isNew = seenHashes?.insert(address.hashValue).inserted, !isNew { return }
    if probe == Self.answers { hasAnswer = true }
    if format == .json {
      writeElement(JSONValue(seed, entry: entry, probe: probe).compactText)
    } else if let failure {
      writeError("\(address): \(failure)")
    } else if format == .fileSD {
      writeElement(TargetGroup(seed).jsonLine)
    } else {
      write("\(address)\n")
    }
  }

  func finish(_ report: EntryReport) {
    // The JSON object contains the results. Other lines would make it invalid if both streams go to the same file.
    if format == .json { return }
    // Programs read the other formats, and only need the problems. For example, cron sends a mail for each message.
    if format == .text || report.error != nil || report.isIncomplete || report.found == 0 {
      writeError("\(report.entry): \(report.summary)\(report.isIncomplete ? "; the list is incomplete" : "")")
    }
    for warning in report.warnings { writeError("warning: \(report.entry): \(warning)") }
  }

  func end(_ reports: [EntryReport]) {
    hideProgress()
    switch format {
    case .json: write("],\"entries\":\(JSONValue.array(reports.map { JSONValue($0) }).compactText)}\n")
    case .fileSD: write("]\n")
    case .text, .ip: break
    }
  }

  /// Says why the command fails although it has printed addresses.
  func explainPartialList() {
    if format != .json { writeError("some addresses may be missing; if a part is enough, add --allow-partial") }
  }

  /// Writes an element of a JSON array on its own line.
  private func writeElement(_ element: String) {
    write((isFirstSeed ? "" : ",") + element + "\n")
    isFirstSeed = false
  }

  /// Writes to standard output.
  private func write(_ text: String) {
    hideProgress()
    out(text)
  }

  /// Writes a line to standard error.
  private func writeError(_ line: String) {
    hideProgress()
    err(line + "\n")
  }

  private func hideProgress() {
    if isProgressShown { err(Self.clearLine) }
    isProgressShown = false
  }
}
