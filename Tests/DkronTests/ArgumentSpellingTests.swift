import AgentAPI
import ArgumentParser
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
    ])
  func suggestion(line: String, flag: String) {
    let suggestion = message(for: line).firstMatch(of: /id you mean '?([a-z-]+)/).map { String($0.1) }
    #expect(suggestion == flag)
    #expect(message(for: line.replacing(/--[a-z-]+/, with: flag)) == "")
  }

  @Test(
    "Nothing unrelated is suggested, and no flag that the command lacks",
    arguments: [
      "members --wan", "members --role=a", "agent --dev", "agent --json", "agent --port=1", "discover --force",
      "force-leave --probe a", "keygen --config-file=a.yml", "version --config-dir=a", "event", "save", "jobs",
    ])
  func noSuggestion(line: String) {
    let message = message(for: line)
    #expect(message.lowercased().hasPrefix("unknown"))
    #expect(!message.contains("id you mean"))
    #expect(!message.contains("with --config"))
  }
}
