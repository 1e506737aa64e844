import AgentConfiguration
import JoinDiscovery
import JoinTestKit

@testable import dkron

/// The page `docs/options.md`, which lists the settings of the agent.
enum OptionsPage {
  /// Returns the page with a table for each section of `dkron agent --help`.
  static func text() throws -> String {
    var lines = [introduction]
    var section: String?
    for argument in try CommandHelp.read(AgentCommand.self).visibleArguments {
      guard let setting = argument.setting, let title = argument.sectionTitle else { continue }
      if title != section {
        lines += ["", "## \(title)", "", "| option | value | default | reload | meaning |", "|---|---|---|---|---|"]
        section = title
      }
      lines.append(row(for: setting))
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private static let introduction = """
    <!-- Written by `scripts/generate-docs` from the declarations in Sources/Agent/AgentConfiguration/Settings. -->

    # Options

    These are the options of `dkron agent`.
    Each has a key for the [configuration file](configuration.md#the-configuration-file) and an environment variable.
    The flag is the key after two dashes, for example `--retry-join`. Only the flag for `tags` is `--tag`.

    - If the value ends in "…", you can give several: write a list in the file, or repeat the flag.
    - A duration has a unit, for example `30s`, `1m30s` or `2h`.
    - Options with "yes" in the column "reload" change
      [without a restart](configuration.md#change-the-configuration-of-a-running-agent).
    """

  private static func row(for setting: AnySetting) -> String {
    let words = setting.kind.placeholder.split(separator: "|")
    let cells = [
      "`\(setting.key)`<br>`\(setting.variable)`",
      words.count > 1 ? words.map { "`\($0)`" }.joined(separator: ", ") : words[0] + (setting.isRepeatable ? "…" : ""),
      setting.defaultText.map { "`\($0)`" } ?? "",
      setting.isReloadable ? "yes" : "",
      // The summary is written for the help, and names other options by their flags.
      setting.summary.escapedForMarkdown.replacing(/--([a-z-]+)/) { "`\($0.output.1)`" },
    ]
    return "|" + cells.map { $0.isEmpty ? " |" : " \($0) |" }.joined()
  }
}
