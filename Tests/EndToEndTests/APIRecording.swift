import Foundation
import Synchronization

/// The status codes and JSON fields that the program has shown, as lines such as `route: GET /health: .node:string`.
final class APIRecording: Sendable {
  /// Whether this run replaces the stored recording.
  static let isForStorage: Bool = ProcessInfo.processInfo.environment["DKRON_RECORD"] == "1"

  private let recorded: Mutex<Set<String>> = .init([])

  var lines: Set<String> { recorded.withLock(\.self) }

  /// Adds the status code of a response to a request such as `GET /health`.
  func add(status: some StringProtocol, of request: String) { add(["status \(status)"], to: "route: \(request)") }

  /// Adds the path and the type of each field. Adds nothing if the text is not JSON.
  func add(json text: some StringProtocol, to source: String) { add(Shape(text)?.fields(at: "") ?? [], to: source) }

  /// Adds the fields of a JSON log. For storage, it omits later attempts and rejoin checks, which depend on timing.
  func add(log text: String) {
    for line in text.split(separator: "\n") where !(Self.isForStorage && Shape(line)?.isLaterAttempt == true) {
      add(json: line, to: "log")
    }
  }

  private func add(_ items: [String], to source: String) {
    recorded.withLock { $0.formUnion(items.map { "\(source): \($0)" }) }
  }
}

private indirect enum Shape: Decodable {
  case object([String: Shape])
  case array([Shape])
  case string(String)
  case number(Double)
  case other(type: String)

  init?(_ json: some StringProtocol) {
    guard let shape = try? JSONDecoder().decode(Shape.self, from: Data(json.utf8)) else { return nil }
    self = shape
  }

  init(from decoder: any Decoder) throws {
    let value = try decoder.singleValueContainer()
    self =
      (try? .object(value.decode([String: Shape].self))) ?? (try? .array(value.decode([Shape].self)))
      ?? (try? .string(value.decode(String.self))) ?? (try? .number(value.decode(Double.self)))
      ?? .other(type: value.decodeNil() ? "null" : "boolean")
  }

  /// Whether this is a log line about a rejoin check, or about an attempt other than the first.
  var isLaterAttempt: Bool {
    guard case .object(let fields) = self, case .number(let attempt)? = fields["attempt"],
      case .string(let result)? = fields["result"]
    else { return false }
    return attempt != 1 || !["failed", "joined"].contains(result)
  }

  func fields(at path: String) -> [String] {
    switch self {
    case .object(let fields): fields.isEmpty ? ["\(path):object"] : fields.flatMap { $1.fields(at: "\(path).\($0)") }
    case .array(let items): ["\(path):array"] + items.flatMap { $0.fields(at: "\(path)[]") }
    case .string: ["\(path):string"]
    case .number: ["\(path):number"]
    case .other(let type): ["\(path):\(type)"]
    }
  }
}
