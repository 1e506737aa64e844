import JoinDiscovery
import Testing

@Suite("Lookup results")
struct EntryReportTests {
  private static let error = DiscoveryError(.denied, in: "dummy", "the key was refused", remedy: "renew it")

  @Test(
    "The summary contains the number of results, the reasons for skipped rows and the error",
    arguments: [
      (EntryReport(entry: "e", found: 1), "1 found"),
      (EntryReport(entry: "e", found: 0), "nothing found: no address"),
      (
        EntryReport(entry: "e", found: 0, origin: "region r", explanation: "why"),
        "nothing found: no address; region r; why"
      ),
      (EntryReport(entry: "e", found: 1, explanation: "why"), "1 found"),
      (EntryReport(entry: "e", found: 1, rowCount: 1), "1 found (1 machine read)"),
      (
        EntryReport(
          entry: "e", found: 3, rowCount: 12, skipped: ["without the tag": 4, "not running": 5], origin: "region r"),
        "3 found (12 machines read; 5 not running, 4 without the tag; region r)"
      ),
      (
        EntryReport(entry: "e", found: 0, rowCount: 12, skipped: ["not running": 12]),
        "nothing found: 12 machines read, 12 not running"
      ),
      (
        EntryReport(entry: "e", found: 0, rowCount: 0, rowNoun: "pod", origin: "namespace n"),
        "nothing found: no pod matched; namespace n"
      ),
      (
        EntryReport(entry: "e", found: 0, rowCount: 2, rowNoun: "pod", skipped: ["b": 1, "a": 1]),
        "nothing found: 2 pods read, 1 a, 1 b"
      ),
      (EntryReport(entry: "e", found: 0, rowCount: 5, error: error), "failed: the key was refused; renew it"),
      (
        EntryReport(entry: "e", found: 2, rowCount: 5, error: error),
        "2 found, then failed: the key was refused; renew it"
      ),
    ])
  func summaries(report: EntryReport, summary: String) {
    #expect(report.summary == summary)
  }

  @Test("A warning that explains an empty result is not repeated", arguments: [(0, ["other"]), (1, ["why", "other"])])
  func explainedWarning(found: Int, warnings: [String]) {
    #expect(EntryReport(entry: "e", found: found, warnings: ["why", "other"], explanation: "why").warnings == warnings)
  }
}
