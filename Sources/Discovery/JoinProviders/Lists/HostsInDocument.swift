import CloudHTTP
import JoinPrimitives
import YAMLTree

/// Reads the hosts in JSON or YAML, one at a time.
struct HostsInDocument: IteratorProtocol {
  /// The values that are still to be read, the next one last, each with the keys that lead to its hosts.
  private var pending: [(value: JSONValue, path: ArraySlice<String>)]

  /// Starts to read the values to which a list of keys leads. `*` means every key of an object or every element of an
  /// array. An array without `*` also means every element. A missing value is a host without an address.
  init(_ document: JSONValue, path: [String]) {
    pending = [(document, path[...])]
  }

  /// Returns the keys that are read with a path, in lower case; nil if that may be any.
  static func keys(for path: [String]) -> Set<String>? {
    if path.contains("*") { return nil }
    let pathKeys = path.map { $0.trimming(while: \.isWhitespace).lowercased() }
    return Set(pathKeys + ["host", "address", "ip", "targets", "port", "name"])
  }

  mutating func next() -> ListedHost? {
    while let (value, path) = pending.popLast() {
      let rest = path.dropFirst()
      switch (value, path.first) {
      case (.array(let elements), let key): pending += elements.reversed().map { ($0, key == "*" ? rest : path) }
      case (.object(let fields), "*"): pending += fields.reversed().map { ($0.value, rest) }
      case (_, let key?): pending.append((value[anyCaseOf: key] ?? .null, rest))
      case (.object, nil):
        // Prometheus groups hosts with the same labels.
        let host: String? =
          (value["host"] ?? value["address"])?.text
          ?? ["host", "address", "ip"].lazy.compactMap { value[anyCaseOf: $0]?.text }.first
        guard let targets = host == nil ? value[anyCaseOf: "targets"] : value["targets"] else {
          return ListedHost(host: host, port: value[anyCaseOf: "port"]?.text, name: value[anyCaseOf: "name"]?.text)
        }
        pending.append((targets, []))
      case (_, nil): return ListedHost(host: value.text)
      }
    }
    return nil
  }
}

extension JSONValue {
  /// The value for a key, or else for the same key in another letter case or with spaces around it.
  fileprivate subscript(anyCaseOf key: String) -> JSONValue? {
    self[key]
      ?? fields.first { field in
        guard field.key.utf8.count <= key.utf8.count + 8 else { return false }
        let name = field.key.trimming(while: \.separatesWords)
        return name.count == key.count && name.lowercased() == key.lowercased()
      }?.value
  }

  /// Converts YAML. Throws if it has the syntax of another format, which YAML reads as a part of a key or value.
  init(_ node: YAMLNode) throws(YAMLError) {
    func checkForComment(_ text: String, at position: FilePosition) throws(YAMLError) {
      guard text.hasPrefix("//") || text.hasPrefix("/*") else { return }
      throw YAMLError("YAML does not allow this kind of comment", at: position, remedy: "begin it with #")
    }
    switch node.content {
    case .null: self = .null
    case .scalar(let text):
      if node.isPlain, text.hasPrefix("/"), text.prefix(500).contains(" ") {
        try checkForComment(text, at: node.position)
      }
      self = .string(text)
    case .sequence(let items): self = .array(try items.map(JSONValue.init))
    case .mapping(let fields):
      self = .object(
        try fields.map { field throws(YAMLError) in
          try checkForComment(field.key, at: field.position)
          if field.value.content == .null, field.key.prefix(5).lowercased() == "port:" {
            throw YAMLError("the space after 'port:' is missing", at: field.position, remedy: "add it")
          }
          return (field.key, try JSONValue(field.value))
        })
    }
  }
}
