import ArgumentParser
import CBuildInfo
import DkronAgent
import JoinPrimitives

struct VersionCommand: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "version", abstract: "Print the version.")

  /// The commit of a release build, with `-dirty` if it had uncommitted changes. Empty if it is not known.
  static var commit: String { String(cString: dkron_commit()) }

  @Flag(help: "Print one JSON object.") var json = false

  /// Returns the version with the commit, if there is one.
  static func text(commit: String, asJSON: Bool = false) -> String {
    if asJSON {
      return #"{"version":"\#(Version.current)"\#(commit.isEmpty ? "" : #","commit":"\#(commit)""#)}"#
    }
    return "dkron \(Version.current)\(commit.isEmpty ? "" : " (\(commit))")"
  }

  func run() { StandardOutput.write(Self.text(commit: Self.commit, asJSON: json) + "\n") }
}
