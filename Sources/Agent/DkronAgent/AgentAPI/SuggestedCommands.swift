internal import AgentConfiguration
internal import FoundationEssentials
internal import JoinPrimitives

/// Completes the commands that a text suggests, such as `'dkron reload'`, so that they reach a certain agent.
///
/// The modules that write a remedy cannot know how its reader reaches the agent.
package struct SuggestedCommands: Sendable {
  /// The commands that talk to an agent.
  private static let names: Set<Substring> = [
    "doctor", "force-leave", "health", "join", "join-status", "keys", "leave", "members", "monitor", "reload",
  ]

  /// Leaves all commands as they are.
  package static let unchanged: SuggestedCommands = .init(folder: nil)

  private let prefix: String
  private let suffix: String

  /// Creates the completion for a data folder. Without a folder, the commands find their agent themselves.
  init(folder: String?, needsSudo: Bool = false) {
    prefix = needsSudo ? "sudo " : ""
    suffix = folder.map { " " + LocalAgent.flag(for: $0) } ?? ""
  }

  /// Creates the completion for an agent's own log and page. They name its folder unless that is a usual one.
  package init(ofAgentIn folder: String) {
    let isUsual: Bool = [LocalAgent.serviceDirectory, Settings.dataDirectory.defaultValue].contains(folder)
    let parent: String = isUsual || folder.hasPrefix("/") ? "" : FileManager.default.currentDirectoryPath + "/"
    self.init(folder: isUsual ? nil : parent + folder)
  }

  /// Returns the text with complete commands.
  package func completing(_ text: String) -> String { completing(text, with: suffix) }

  /// Returns a JSON document with complete commands in its strings.
  func completing(json: String) -> String {
    completing(json, with: String(JSONValue.string(suffix).compactText.dropFirst().dropLast()))
  }

  private func completing(_ text: String, with suffix: String) -> String {
    if prefix.isEmpty && suffix.isEmpty || !text.utf8.contains(UInt8(ascii: "'")) { return text }
    let parts: [Substring] = text.split(separator: "'dkron", omittingEmptySubsequences: false)
    return parts.dropFirst().reduce(into: String(parts[0])) { result, part in
      guard let end = Self.endOfCommand(in: part) else {
        result += "'dkron\(part)"
        return
      }
      let isComplete: Bool = part[..<end].contains(" --data-dir ")
      result += "'\(prefix)dkron\(part[..<end])\(isComplete ? "" : suffix)\(part[end...])"
    }
  }

  /// Returns the closing quote in the text after `'dkron`; nil if that is no command for an agent.
  private static func endOfCommand(in text: Substring) -> String.Index? {
    // A quote in an argument has a backslash before it.
    let end = zip(text, text.indices.dropFirst()).first { $0 != "\\" && text[$1] == "'" }?.1
    let words: [Substring] = end.map { text[..<$0].trimmingPrefix("-sidecar").split(separator: " ") } ?? []
    return words.first.map(names.contains) == true ? end : nil
  }
}
