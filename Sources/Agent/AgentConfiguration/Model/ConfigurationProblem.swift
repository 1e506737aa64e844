package import JoinPrimitives

/// One error in the configuration, with its place and its remedy. It contains no secrets.
package struct ConfigurationProblem: Error, Sendable, Hashable {
  /// The place of the error; nil if it has none, for example for an invalid host name.
  package let origin: SettingOrigin?
  /// The key of the invalid setting; nil if the error is not about one setting.
  package let key: String?
  /// The error, in one line.
  package let message: String
  /// The probable correct spelling of a misspelled word.
  let suggestion: String?
  /// The remedy, in one line.
  package let remedy: String
  /// More lines, for example an excerpt of an entry with a caret under the error.
  package let details: [String]

  /// Creates a problem.
  package init(
    at origin: SettingOrigin?, key: String? = nil, _ message: String, suggestion: String? = nil, remedy: String,
    details: [String] = []
  ) {
    self.origin = origin
    self.key = key
    self.message = message.escapingControls
    self.suggestion = suggestion
    self.remedy = remedy.escapingControls
    self.details = details
  }

  /// Creates the problem for an argument that is given as an entry, but looks like a configuration file; nil for any
  /// other. Without a folder, such a name is also a valid host name.
  package init?(fileName text: String, at origin: SettingOrigin? = nil) {
    // Queries, templates and URLs may end in the same way, and may contain secrets.
    guard [".json", ".yml", ".yaml"].contains(where: text.hasSuffix),
      !text.contains(where: { "={:@".contains($0) || $0.isWhitespace })
    else { return nil }
    self.init(
      at: origin, "'\(text)' looks like a file, not an entry",
      remedy: "use --config \(text.shellWord) for a configuration, or "
        + "'provider=file file=\(text.shellWord == text ? text : "FILE")' for a list of hosts")
  }

  /// Creates a problem for an invalid value. `origin` is used if the error has no more precise one.
  init(_ error: ValueError, at origin: SettingOrigin?, key: String) {
    self.init(
      at: error.origin ?? origin, key: key, error.message, suggestion: error.suggestion, remedy: error.remedy)
  }
}

extension ConfigurationProblem: CustomStringConvertible {
  /// The place, the key and the message, with the suggestion or the remedy.
  package var explanation: Explanation {
    var place = origin.map { "\($0): " } ?? ""
    // The name of a flag or variable already contains the key.
    if let key, case .file? = origin { place += "\(key): " }
    return Explanation(place + message, remedy: suggestion.map { "did you mean '\($0)'?" } ?? remedy)
  }

  /// The explanation in one line. The details follow, indented.
  package var description: String { (["\(explanation)"] + details.map { "    \($0)" }).joined(separator: "\n") }
}

/// The error thrown if the value of a setting is invalid.
struct ValueError: Error {
  let message: String
  /// The probable correct spelling of a misspelled word.
  let suggestion: String?
  let remedy: String
  /// The place of the invalid part; nil if the whole value is invalid.
  let origin: SettingOrigin?

  init(_ message: String, suggestion: String? = nil, remedy: String, at origin: SettingOrigin? = nil) {
    self.message = message
    self.suggestion = suggestion
    self.remedy = remedy
    self.origin = origin
  }
}

/// All errors in a configuration.
package struct ConfigurationError: Error, Sendable, Hashable {
  /// At least one problem: first those of the file from top to bottom, then those of variables, then those of flags.
  package let problems: [ConfigurationProblem]
  /// The log format that the configuration sets, or the default if its value is invalid.
  package let logFormat: LogFormat

  init(_ problems: [ConfigurationProblem], logFormat: LogFormat) {
    self.logFormat = logFormat
    self.problems = problems.enumerated().sorted { left, right in
      let leftOrigin = left.element.origin ?? .default
      let rightOrigin = right.element.origin ?? .default
      return leftOrigin == rightOrigin ? left.offset < right.offset : leftOrigin < rightOrigin
    }.map(\.element)
  }
}

extension ConfigurationError: CustomStringConvertible {
  /// The descriptions of all problems, one after the other.
  package var description: String { problems.map(\.description).joined(separator: "\n") }
}
