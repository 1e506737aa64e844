import Foundation
import JoinTestKit
import LocalSystem
import Testing

/// Uses the program as scripts do, and records its surface.
struct SurfaceSurvey: Sendable {
  let surface = Surface()
  let program: Program
  /// The flags that keep the program from reading a configuration file of this machine.
  let config: [String]

  init(_ program: Program) throws {
    self.program = program
    config = ["--config", try program.write(#"{"profile": "local"}"#, to: "base.json")]
  }

  /// Records everything.
  func run() async throws {
    try await recordCommand([])
    try await recordSettings()
    try await recordProviders()
    try await recordCommandsWithoutAgent()
    try await recordCluster()
    try await recordMissingSerfAgent()
    try await recordDoctor()
    try await recordDkron()
  }

  /// Records a flag of `dkron agent` that works although the help does not list it. A flag with a value ends in `=`.
  func recordUnlisted(flag: String) async throws {
    for value in flag.hasSuffix("=") ? ["true", "1", "1s"] : [""]
    where try await program.run(["agent", "--print-config", flag + value] + config).status == .code(0) {
      return surface.add("command", "dkron agent", flag)
    }
  }

  /// Runs a command, and records its exit code and the fields of its output under a name. Returns the output.
  ///
  /// Words such as the kind of a problem are also recorded with their situation, since a script needs them there.
  @discardableResult
  func record(
    _ name: String, when situation: String? = nil, _ arguments: [String], variables: [String: String] = [:]
  ) async throws -> String {
    let result = try await program.run(name.split(separator: " ").map(String.init) + arguments, variables: variables)
    record(result.status, of: name, when: situation)
    surface.add(json: result.output, to: "output: \(name)")
    if let situation { surface.add(wordsOf: result.output, to: "output: \(name) (\(situation))") }
    return result.output
  }

  func record(_ status: JoinTestKit.ExitStatus, of name: String, when situation: String? = nil) {
    guard case .code(let code) = status else { return }
    surface.add("exit code", name + (situation.map { " (\($0))" } ?? ""), "\(code)")
  }

  private func help(_ arguments: [String]) async throws -> String {
    try await program.run(arguments, variables: ["COLUMNS": "10000"]).output
  }

  private func recordCommand(_ words: [String]) async throws {
    let parts = try await help(words + ["--help-hidden"]).components(separatedBy: "SUBCOMMANDS:")
    for line in parts[0].matches(of: #/(?m)^  (-\S.*?)(?:  |$)/#).map(\.1) {
      let flags = line.matches(of: /(?:^|, )(--?[a-z][a-z-]*)/).map { "\($0.1)\(line.contains("<") ? "=" : "")" }
      surface.add(flags, to: "command: \((["dkron"] + words).joined(separator: " "))")
    }
    for name in parts.dropFirst().joined().matches(of: #/(?m)^  ([a-z][a-z-]*)(?: \(default\))?  /#).map(\.1) {
      try await recordCommand(words + [String(name)])
    }
  }

  /// Records the default of each key, and the variables that reach their key.
  private func recordSettings() async throws {
    let samples = [
      "advertise-addr": "127.0.0.1:8946", "bind-addr": "127.0.0.1:8946", "encrypt": Release.firstKey,
      "http-allow": "10.0.0.0/8", "join": "127.0.0.1", "join-port": "8946", "retry-join": "127.0.0.1",
      "tags": "role=web",
    ]
    let least = try program.write(#"{"log-level": "info"}"#, to: "least.json")
    var variables: [String: String] = [:]
    let defaults = try await program.run("agent", "--print-config", "--config", least).output
    for match in defaults.matches(of: #/(?m)^([a-z-]+): ?(.*?) +# /#) {
      let (key, value) = (String(match.1), String(match.2))
      surface.add("key", key, key == "node-name" ? "the host name" : value)
      variables["DKRON_\(key.uppercased().replacing("-", with: "_"))"] =
        samples[key] ?? (value.isEmpty ? "x" : value.replacing("\"", with: ""))
    }
    let origins = try await program.run(["agent", "--print-config"] + config, variables: variables).output
    surface.add(origins.matches(of: /# .*?(DKRON_[A-Z_]+)/).map { String($0.1) }, to: "variable")
  }

  /// Records the options of each provider, with their other names, choices and variables.
  private func recordProviders() async throws {
    for name in try await help(["providers"]).matches(of: #/(?m)^([a-z0-9]+)  /#).map({ String($0.1) }) {
      let options = try await help(["providers", name]).firstMatch(of: #/(?s)OPTIONS:\n(.*?)(?:\n\n|$)/#)?.1 ?? ""
      for option in options.matches(of: #/(?m)^  ([^ =]+)=(\S+).*((?:\n      .*)*)/#) {
        let (key, details) = (String(option.1), option.3.split(whereSeparator: \.isWhitespace).joined(separator: " "))
        let aliases = details.matches(of: /Also written:? (.*?)\.(?: |$)/).flatMap {
          $0.1.components(separatedBy: ", ")
        }
        let choices = option.2.contains("|") ? option.2.split(separator: "|").map { "\(key)=\($0)" } : []
        let variables = details.matches(of: /(?:Environment|Variables?): ([A-Za-z0-9_, ]+)\./)
          .flatMap { $0.1.components(separatedBy: ", ") }.map { "\(key) from $\($0)" }
        surface.add([key] + aliases + choices + variables, to: "provider: \(name)")
      }
    }
  }

  private func recordCommandsWithoutAgent() async throws {
    let badValue = try program.write(#"{"retry-max": "x"}"#, to: "value.json")
    let unknownKey = try program.write(#"{"zebra": 1}"#, to: "key.json")
    let closed = "\(ownAddress):1"
    let cases: [(name: String, situation: String?, arguments: [String])] = [
      ("version --json", nil, []),
      ("discover --json", nil, [closed, "127.0.0.2", Release.entry]),
      ("discover --json", "the lookup fails", [Release.entry]),
      ("discover --probe --json", "closed", config + [closed]),
      ("validate", nil, config),
      ("validate", "unknown provider", ["provider=nobody"]),
      ("validate", "bad value", ["--config", badValue]),
      ("validate", "unknown key", ["--config", unknownKey]),
      ("keygen", nil, ["--bytes", "16"]),
      ("health", "no agent", config + ["--data-dir", "nobody"]),
      ("agent", "unknown flag", config + ["--print-config", "--zebra"]),
      ("agent", "gives up", try flags(of: "alone", host: 4) + ["--retry-join", closed, "--retry-max", "1"]),
    ]
    for (name, situation, arguments) in cases { try await record(name, when: situation, arguments) }
    try await record(
      "agent", when: "DKRON_ENCRYPT is empty", config + ["--print-config"], variables: ["DKRON_ENCRYPT": ""])
    record(try await program.run("zebra").status, of: "unknown subcommand")
  }
}
