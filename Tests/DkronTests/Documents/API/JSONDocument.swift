import FoundationEssentials

/// A JSON object that the program writes or reads, as a section of `docs/api.md` describes it.
struct JSONDocument: Sendable {
  /// A row of the section's table.
  struct Field: Sendable {
    /// The path, such as `entries[].found`. `NAME` stands for any key.
    let path: String
    /// The type in words, such as `array of strings, optional`.
    let type: String
    /// The meaning in Markdown; empty if the name says it.
    let meaning: String
  }

  let heading: String
  let introduction: String
  let fields: [Field]
  /// The objects in this one that have a section of their own, by their paths.
  var sharedObjects: [String: JSONDocument] = [:]
  /// An error for each field that only the code or only the description has.
  var problems: [String] = []

  /// A Markdown link to the section.
  var link: String {
    "[\(heading.prefix(1).lowercased())\(heading.dropFirst())](#\(heading.lowercased().replacing(" ", with: "-")))"
  }

  /// Returns the field at a path, which may lead into a shared object; nil if there is none.
  func field(at path: String) -> Field? {
    for (prefix, object) in sharedObjects where path.hasPrefix("\(prefix).") {
      return object.field(at: String(path.dropFirst(prefix.count + 1)))
    }
    return fields.first { $0.path == path }
      ?? fields.first { $0.path.hasSuffix("NAME") && path.hasPrefix($0.path.dropLast("NAME".count)) }
  }
}

extension JSONDocument {
  /// Creates a document with handwritten types, for output that a test cannot create. `APIPageTests` compares its
  /// fields with the source code.
  init(_ heading: String, _ introduction: String, fields: [(path: String, type: String, meaning: String)]) {
    self.init(
      heading: heading, introduction: introduction,
      fields: fields.map { Field(path: $0.path, type: $0.type, meaning: $0.meaning) })
  }

  /// Creates a document whose fields and types are those of the samples, which are JSON objects.
  ///
  /// - Parameter meanings: the meaning of each field by its path, in the order of the table.
  init(
    _ heading: String, _ introduction: String, samples: [String], sharedObjects: [String: JSONDocument] = [:],
    meanings: KeyValuePairs<String, String>
  ) throws {
    let shape = try JSONShape(of: samples)
    let found = shape.paths.filter { path in !sharedObjects.keys.contains { path.hasPrefix("\($0).") } }
    let described = meanings.map(\.key)
    self.init(
      heading: heading, introduction: introduction,
      fields: meanings.map { Field(path: $0.key, type: shape.type(at: $0.key), meaning: $0.value) },
      sharedObjects: sharedObjects,
      problems: found.subtracting(described).sorted().map { "'\(heading)' lacks the field \($0); add its meaning" }
        + described.filter { !found.contains($0) }.map { "'\(heading)' has the field \($0), but the code does not" })
  }

  /// Returns the JSON of each value.
  static func json(_ values: [some Encodable]) throws -> [String] {
    try values.map { String(decoding: try JSONEncoder().encode($0), as: UTF8.self) }
  }

  /// Returns JSON objects that together show all fields of a type.
  static func samples(of type: (some Codable).Type) throws -> [String] {
    try json(SampleDecoder.samples(of: type))
  }
}
