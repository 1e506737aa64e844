import ArgumentParser
import DkronAgent
import Testing

@testable import dkron

@Suite("Suggestions for flags and subcommands")
struct ArgumentSpellingTests {
  /// Returns the error for a command line as the program prints it; empty if there is none.
  private func message(for line: String) -> String {
    let arguments = GoFlagSyntax.normalize(line.split(separator: " ").map(String.init))
    if let failure = ArgumentSpelling.failure(in: arguments) { return failure.message }
    do {
      _ = try Dkron.parseAsRoot(arguments)
      return ""
    } catch {
      return ArgumentSpelling.corrected(Dkron.message(for: error))
    }
  }

  @Test(
    "The command accepts the suggested flag",
    arguments: [
      ("members --jsn", "--json"), ("members --stat=alive", "--status"), ("members --tags=a=b", "--tag"),
      ("agent --bind=10.0.0.5", "--bind-addr"), ("doctor --retry-jion=a", "--retry-join"),
      ("validate --config-file=a.yml", "--config"), ("reload --config-file=a.yml", "--config"),
      ("agent --node-meta=a=b", "--tag"), ("members --format", "--json"), ("discover --output", "--json"),
    ])
  func suggestion(line: String, flag: String) {
    let suggestion = message(for: line).firstMatch(of: /id you mean '?([a-z-]+)/).map { String($0.1) }
    #expect(suggestion == flag)
    #expect(message(for: line.replacing(/--[a-z-]+/, with: flag)) == "")
  }

  @Test(
    "The spelling of another tool leads to ours",
    arguments: [
      ("keyring -list", "'keys'"), ("keys -list", "'dkron keys list'"), ("keys -use=secret", "'dkron keys use'"),
      ("info", "'join-status'"), ("agent -c a.yml", "--config"), ("agent -log-json", "--log-format"),
      ("members -format=json", "--json"), ("join-status -o json", "--json"),
    ])
  func otherTool(line: String, own: String) {
    #expect(message(for: line).hasSuffix("; did you mean \(own)?"))
    #expect(!message(for: line).contains("secret"))
  }

  @Test("A flag of another tool is accepted by a command that has it")
  func sharedFlag() {
    #expect(message(for: "discover --format=json") == "")
  }

  @Test(
    "Nothing unrelated is suggested, and no flag that the command lacks",
    arguments: [
      "members --wan", "members --role=a", "agent --dev", "agent --json", "agent --port=1", "discover --force",
      "force-leave --probe a", "keygen --config-file=a.yml", "version --config-dir=a", "event", "save", "jobs",
      "agent --format=json", "leave -o json",
    ])
  func noSuggestion(line: String) {
    let message = message(for: line)
    #expect(message.lowercased().hasPrefix("unknown"))
    #expect(!message.contains("id you mean"))
    #expect(!message.contains("with --config"))
  }
}
