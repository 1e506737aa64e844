import FoundationEssentials

/// The fields that some samples of a JSON object have, and their types.
struct JSONShape {
  /// For each sample, the type of each value by its path. The path of an array's element ends with `[]`.
  private let samples: [[String: String]]

  init(of samples: [String]) throws {
    self.samples = try samples.map { try JSONDecoder().decode(Value.self, from: Data($0.utf8)).types(at: "") }
  }

  /// The paths of all fields, such as `entries` and `entries[].found`.
  var paths: Set<String> { Set(samples.flatMap(\.keys)).filter { !$0.isEmpty && !$0.hasSuffix("[]") } }

  /// Returns the type of a field in words, such as `string or null` or `array of strings, optional`.
  func type(at path: String) -> String {
    let types = Set(samples.compactMap { $0[path] })
    let element = samples.compactMap { $0["\(path)[]"] }.first.map { " of \($0)s" } ?? ""
    let parent = path.split(separator: ".").dropLast().joined(separator: ".")
    let isOptional = samples.contains { $0[parent] != nil && $0[path] == nil }
    return types.subtracting(["null"]).sorted().joined(separator: " or ") + element
      + (types.contains("null") ? " or null" : "") + (isOptional ? ", optional" : "")
  }

  private enum Value: Decodable {
    case object([String: Value])
    case array([Value])
    case scalar(type: String)

    init(from decoder: any Decoder) throws {
      let container = try decoder.singleValueContainer()
      if container.decodeNil() {
        self = .scalar(type: "null")
      } else if let fields = try? container.decode([String: Value].self) {
        self = .object(fields)
      } else if let elements = try? container.decode([Value].self) {
        self = .array(elements)
      } else if (try? container.decode(String.self)) != nil {
        self = .scalar(type: "string")
      } else {
        self = .scalar(type: (try? container.decode(Bool.self)) == nil ? "number" : "boolean")
      }
    }

    /// Returns the types of this value and of all values in it, by their paths.
    func types(at path: String) -> [String: String] {
      switch self {
      case .scalar(let type): [path: type]
      case .array(let elements):
        elements.reduce([path: "array"]) { $0.merging($1.types(at: "\(path)[]")) { first, _ in first } }
      case .object(let fields):
        fields.reduce([path: "object"]) { types, field in
          types.merging(field.value.types(at: path.isEmpty ? field.key : "\(path).\(field.key)")) { first, _ in first }
        }
      }
    }
  }
}
