package import AgentConfiguration
internal import FoundationEssentials
internal import JoinPrimitives
package import Logging
internal import RetryJoin

/// The format of log lines: the setting `log-format`, and whether systemd's journal receives them.
package struct LogStyle: Sendable {
  /// Plain text with the time.
  package static let text = LogStyle(.text)

  /// The setting `log-format`.
  package let format: LogFormat
  /// Whether each line begins with its priority, which the journal removes and stores. The journal also stores the
  /// time, so lines of text do not contain it.
  let isForJournal: Bool

  /// Creates a style.
  package init(_ format: LogFormat, isForJournal: Bool = false) {
    self.format = format
    self.isForJournal = isForJournal
  }

  /// Returns the lines with the priority of this level, if the style needs it.
  package func withPriority(_ lines: String, of level: Logger.Level) -> String {
    guard isForJournal else { return lines }
    return lines.split(separator: "\n").map { "<\(level.priority)>\($0)\n" }.joined()
  }
}

/// A log event in the formats of the setting `log-format`.
struct LogLine {
  /// The maximum number of characters in a line of text, with its time. It does not apply to the level `debug`.
  static let lengthLimit: Int = 400

  private let time = Date().formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))
  let level: Logger.Level
  /// The event.
  let message: String
  let fields: Logger.Metadata

  /// Returns the line with its line feed.
  func formatted(as style: LogStyle) -> String {
    let line =
      switch style.format {
      case .text: style.isForJournal ? text : "\(time) \(text)"
      case .json: json
      }
    return style.withPriority(line, of: level)
  }

  /// A line such as `WARN  event key=value`. If it is too long, its longest values are shortened.
  private var text: String {
    let room: Int = Self.lengthLimit - time.count - 1
    var line: String = text(valueLimit: .max)
    var limit: Int = room
    while level > .debug, line.unicodeScalars.count > room, limit > 0 {
      limit -= 10
      line = text(valueLimit: limit)
    }
    return line + "\n"
  }

  private func text(valueLimit: Int) -> String {
    func shortened(_ text: String) -> String {
      let scalars = text.unicodeScalars
      return scalars.count > valueLimit ? String(scalars.prefix(max(valueLimit, 0))) + "…" : text
    }
    let level = level.name.uppercased()
    var line = "\(level)\(String(repeating: " ", count: max(0, 6 - level.count)))\(shortened(Self.singleLine(message)))"
    for (key, value) in Self.sorted(fields) {
      let text = shortened(value.description)
      if Self.details(value) != nil {
        line += " \(Self.singleLine(text))"
      } else {
        line += " \(key)=\(text.unicodeScalars.allSatisfy(Self.isPlain) ? text : text.jsonString)"
      }
    }
    return line
  }

  /// One JSON object.
  private var json: String {
    let header = [("time", time), ("level", level.name), ("message", message)]
    var fields = fields
    for (key, value) in self.fields {
      guard let details = Self.details(value) else { continue }
      fields[key] = nil
      fields.merge(details.fields) { old, _ in old }
    }
    let members =
      header.map { "\($0.jsonString):\($1.jsonString)" }
      + Self.sorted(fields).map { key, value in
        let isTaken = header.contains { $0.0 == key }
        return "\((isTaken ? "field_\(key)" : key).jsonString):\(Self.json(value))"
      }
    return "{\(members.joined(separator: ","))}\n"
  }

  /// Returns the fields in alphabetical order, after those that name the subject of the event, and before the hint.
  private static func sorted(_ fields: Logger.Metadata) -> [(key: String, value: Logger.MetadataValue)] {
    let subjects = ["name", "version", "file", "entry", "seed", "kind", "details"]
    func rank(_ key: String) -> Int { key == "hint" ? .max : subjects.firstIndex(of: key) ?? subjects.count }
    return fields.sorted { (rank($0.key), $0.key) < (rank($1.key), $1.key) }
  }

  /// Returns the details of an attempt to join; nil for any other value. They have a format of their own in text, and
  /// are separate fields in JSON.
  private static func details(_ value: Logger.MetadataValue) -> AttemptDetails? {
    if case .stringConvertible(let value) = value { value as? AttemptDetails } else { nil }
  }

  private static func json(_ value: Logger.MetadataValue) -> String {
    switch value {
    case .string(let text): text.jsonString
    case .stringConvertible(let number as Int): "\(number)"
    case .stringConvertible(let value): value.description.jsonString
    case .array(let values): "[\(values.map(json).joined(separator: ","))]"
    case .dictionary(let fields):
      "{\(sorted(fields).map { "\($0.jsonString):\(json($1))" }.joined(separator: ","))}"
    }
  }

  private static func isPlain(_ scalar: Unicode.Scalar) -> Bool {
    !scalar.properties.isWhitespace && scalar != "\"" && scalar != "=" && !scalar.isControl
  }

  /// Replaces line feeds, because names from the network could contain a forged log line. Removes other control
  /// characters, because they could change the terminal.
  private static func singleLine(_ text: String) -> String {
    if text.utf8.allSatisfy({ (0x20..<0x7F).contains($0) }) { return text }
    let line = text.split(whereSeparator: \.isNewline).joined(separator: " | ")
    var clean = ""
    clean.unicodeScalars += line.unicodeScalars.filter { !$0.isControl }
    return clean
  }
}

extension Logger.Level {
  /// The priority in the syslog protocol (RFC 5424, section 6.2.1).
  fileprivate var priority: Int {
    switch self {
    case .trace, .debug: 7
    case .info: 6
    case .notice: 5
    case .warning: 4
    case .error: 3
    case .critical: 2
    }
  }

  /// The name of the level in the setting `log-level`.
  fileprivate var name: String {
    switch self {
    case .trace, .debug, .info, .error: rawValue
    case .notice: "info"
    case .warning: "warn"
    case .critical: "fatal"
    }
  }
}

extension CommandFailure {
  /// Returns the lines for standard error. In JSON, each problem is an object like a log line.
  package func formatted(as style: LogStyle) -> String {
    problems.map { problem in
      switch style.format {
      case .text: style.withPriority("\(ProgramName.current): \(problem.escapingControlsInLines)\n", of: .critical)
      case .json: LogLine(level: .critical, message: problem, fields: [:]).formatted(as: style)
      }
    }.joined()
  }
}
