import Foundation
import Synchronization

/// What the program offers to scripts and dashboards, as lines such as `metric: dkron_members: {status=alive}`.
final class Surface: Sendable {
  /// The JSON fields whose values are words that scripts compare.
  private static let wordFields: Set = [
    "phase", "status", "statusText", "membership", "probe", "outcome", "level", "kind", "product", "seeds[].result",
    "members[].result",
  ]

  /// Whether this run writes the snapshot of a new release.
  static let isForSnapshot = ProcessInfo.processInfo.environment["DKRON_RECORD"] == "1"

  private let recorded = Mutex<Set<String>>([])

  var lines: Set<String> { recorded.withLock(\.self) }

  /// Adds a line with these parts.
  func add(_ parts: String...) { add([parts.filter { !$0.isEmpty }.joined(separator: ": ")], to: "") }

  /// Adds a line for each item.
  func add(_ items: some Sequence<String>, to prefix: String) {
    let lines = items.map { prefix.isEmpty ? $0 : "\(prefix): \($0)" }
    recorded.withLock { $0.formUnion(lines) }
  }

  /// Adds the path and the type of each field. Adds nothing if the text is not JSON.
  func add(json text: some StringProtocol, to prefix: String, words: Set<String> = wordFields) {
    add(Self.fields(of: text, words), to: prefix)
  }

  /// Adds only the values of the fields that scripts compare.
  func add(wordsOf json: String, to prefix: String) {
    add(Self.fields(of: json, Self.wordFields).subtracting(Self.fields(of: json, [])), to: prefix)
  }

  /// Adds the type and the label values of each metric in Prometheus's text format.
  func add(metrics text: String) {
    for match in text.matches(of: #/(?m)^# TYPE (\S+) (\S+)/#) { add("metric", String(match.1), String(match.2)) }
    for sample in text.matches(of: #/(?m)^(\w+)\{(.*)\} /#) {
      let labels = sample.2.matches(of: /(\w+)="(.*?)"/).map { $0.1 == "version" ? "{version}" : "{\($0.1)=\($0.2)}" }
      add(labels, to: "metric: \(sample.1)")
    }
  }

  /// Adds the fields of a JSON log. A snapshot omits later attempts and rejoin checks, which depend on timing.
  func add(log text: String) {
    for line in text.split(separator: "\n") {
      guard case .object(let fields)? = try? JSONDecoder().decode(Shape.self, from: Data(line.utf8)) else { continue }
      if let attempt = fields["attempt"], case .string(let result)? = fields["result"] {
        let isFirst = if case .number(1) = attempt { ["failed", "joined"].contains(result) } else { false }
        guard isFirst || !Self.isForSnapshot else { continue }
        add("log", ".result=\(result)")
      }
      add(json: line, to: "log", words: ["outcome"])
    }
  }

  private static func fields(of json: some StringProtocol, _ words: Set<String>) -> Set<String> {
    Set((try? JSONDecoder().decode(Shape.self, from: Data(json.utf8)))?.fields(at: "", words) ?? [])
  }
}

private indirect enum Shape: Decodable {
  case object([String: Shape])
  case array([Shape])
  case string(String)
  case number(Double)
  case other(type: String)

  init(from decoder: any Decoder) throws {
    let value = try decoder.singleValueContainer()
    self =
      (try? .object(value.decode([String: Shape].self))) ?? (try? .array(value.decode([Shape].self)))
      ?? (try? .string(value.decode(String.self))) ?? (try? .number(value.decode(Double.self)))
      ?? .other(type: value.decodeNil() ? "null" : "boolean")
  }

  func fields(at path: String, _ words: Set<String>) -> [String] {
    switch self {
    case .object(let fields):
      fields.isEmpty ? ["\(path):object"] : fields.flatMap { $1.fields(at: "\(path).\($0)", words) }
    case .array(let items): ["\(path):array"] + items.flatMap { $0.fields(at: "\(path)[]", words) }
    case .string(let text):
      ["\(path):string"] + (words.contains { path.hasSuffix(".\($0)") } ? ["\(path)=\(text)"] : [])
    case .number: ["\(path):number"]
    case .other(let type): ["\(path):\(type)"]
    }
  }
}
