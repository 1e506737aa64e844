import AgentConfiguration
import ArgumentParser
import JoinPrimitives

/// The option `--config` of all commands that read the configuration.
struct ConfigFileOption: ParsableArguments {
  @Option(
    name: .customLong("config"),
    help: ArgumentHelp(
      """
      The configuration file. Default: the first \(ProgramName.current).json, .yaml or .yml in \
      /etc/\(ProgramName.current), $HOME/.\(ProgramName.current), ./config.
      """,
      valueName: "file"),
    completion: .file(extensions: ["json", "yml", "yaml"])
  )
  var file: String?

  /// The path without quotes; nil if the option is missing or empty.
  var path: String? { QuotedText.string(in: file) }
}
