import ArgumentParser
import DkronAgent
import JoinPrimitives

struct Completion: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "completion", abstract: "Print a completion script for a shell.",
    discussion: "For bash: \(ProgramName.current) completion bash > /etc/bash_completion.d/\(ProgramName.current)")

  @Argument(help: "bash, zsh or fish.", completion: .list(["bash", "zsh", "fish"])) var shell: String

  func run() throws {
    guard let shell = CompletionShell(rawValue: shell) else {
      throw CommandFailure(.configuration, "unsupported shell '\(shell)'; use bash, zsh or fish")
    }
    StandardOutput.write(CompletionScript.script(for: shell))
  }
}
