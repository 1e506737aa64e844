import AgentConfiguration
import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives
import LocalSystem

struct Validate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "validate", abstract: "Check the configuration or entries without using the network.",
    discussion: "With entries, this checks only them, unless you also give --config.")

  @OptionGroup var config: ConfigFileOption
  @Flag(help: "Treat warnings as errors, for example unknown keys.") var strict = false
  @Flag(help: "Check a configuration for another machine, without the files and variables that it refers to.")
  var skipReferences = false
  @Argument(help: "Entries to check.", completion: .entry) var entries: [String] = []

  func run() async throws {
    let environment = CommandEnvironment()
    var failures: [String] = []
    var lines: [String] = []
    var lookups: [(place: String, entry: JoinEntry)] = []
    if entries.isEmpty || config.path != nil {
      do {
        let loaded = try await environment.load(
          flags: [], configFile: config.path, skipsReferences: skipReferences)
        failures += report(loaded.warnings)
        try loaded.requireMeantSettings()
        try NodeAddresses.checkLoopback(loaded)
        lookups += loaded.entries.map { ("\($0.origin): ", $0.entry) }
        let isJoin = loaded[Settings.retryJoin].isEmpty && !loaded[Settings.joinOnce].isEmpty
        let count = loaded.entries.count
        lines.append(
          "\(loaded.file ?? "the configuration (no file)") is valid; \(isJoin ? "join" : "retry-join") has \(count) "
            + (count == 1 ? "entry" : "entries"))
      } catch {
        failures += error.problems
      }
    }
    failures += entries.compactMap { ConfigurationProblem(fileName: $0)?.description }
    let others = entries.filter { ConfigurationProblem(fileName: $0) == nil }
    failures += report(environment.warnings(aboutEntries: others).map(\.description))
    do {
      for entry in try await environment.parseEntries(others, skipsReferences: skipReferences) {
        lookups.append(("", entry))
        lines.append("valid: \(entry.redacted(using: environment.registry))")
      }
    } catch {
      failures += error.problems
    }
    for (place, entry) in lookups where !skipReferences {
      guard let error = await OfflineLookup.error(of: entry, in: environment) else { continue }
      failures += error.code == .noCredentials ? report(["\(place)\(error)"]) : ["\(place)\(error)"]
    }
    guard failures.isEmpty else { throw CommandFailure(.configuration, problems: failures) }
    StandardOutput.write(lines.map { "\($0.escapingControls)\n" }.joined())
  }

  /// Prints warnings, or with `--strict` returns them as failures.
  private func report(_ warnings: [String]) -> [String] {
    if strict { return warnings }
    for warning in warnings { StandardError.write("warning: \(warning.escapingControls)\n") }
    return []
  }
}
