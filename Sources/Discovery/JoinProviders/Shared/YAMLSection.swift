import JoinDiscovery
import JoinPrimitives
import LocalSystem
import YAMLTree

/// A mapping in the YAML file of another program, such as a kubeconfig.
///
/// Errors name the file, line and key. They do not show values, which may be secrets.
struct YAMLSection: Sendable {
  /// The maximum size of a file, in bytes.
  static let fileLimit = 4 << 20

  /// The mapping with its position in the file.
  let node: YAMLNode
  /// The path of the file.
  let path: String
  fileprivate let provider: String
}

extension YAMLSection {
  /// Reads a file. Returns nil if it does not exist. An empty file is a mapping without keys.
  init?(file path: String, provider: String, in files: any FileSystem) throws(DiscoveryError) {
    let bytes: [UInt8]
    do {
      bytes = try files.read(path, limit: Self.fileLimit)
    } catch {
      if error.reason == .notFound { return nil }
      throw DiscoveryError(
        .configuration, in: provider, "\(error)", remedy: error.remedy(or: "use another file"))
    }
    do throws(YAMLError) {
      let root = try YAMLReader.read(bytes) ?? YAMLNode(.null, at: FilePosition(line: 1, column: 1))
      self.init(node: root, path: path, provider: provider)
    } catch {
      throw DiscoveryError(
        .configuration, in: provider, "\(path.escapingControls):\(error.position): \(error.message)",
        remedy: error.remedy)
    }
    try requireMapping(node, name: "the file")
  }

  /// All keys in the order of the file.
  var keys: [String] { if case .mapping(let fields) = node.content { fields.map(\.key) } else { [] } }

  /// Returns the string for a key; nil if it is missing or empty.
  func text(_ key: String) throws(DiscoveryError) -> String? {
    guard let value = node[key], value.content != .null else { return nil }
    let text = try string(value, name: key)
    return text.isEmpty ? nil : text
  }

  /// Returns the string for a key as a secret; nil if it is missing or empty.
  func secret(_ key: String) throws(DiscoveryError) -> Secret? { try text(key).map { Secret($0) } }

  /// Returns the Boolean for a key, which YAML may also spell `yes`, `no`, `on` or `off`; nil if it is missing or
  /// empty.
  func flag(_ key: String) throws(DiscoveryError) -> Bool? {
    guard let text = try text(key) else { return nil }
    switch text.lowercased() {
    case "true", "yes", "on": return true
    case "false", "no", "off": return false
    default: throw error(at: key, "\(key) is neither true nor false", remedy: "write true or false")
    }
  }

  /// Returns the list of strings for a key; empty if it is missing.
  func texts(_ key: String) throws(DiscoveryError) -> [String] {
    try items(key).map { (item) throws(DiscoveryError) in try string(item, name: "an item of \(key)") }
  }

  /// Returns the mapping for a key; nil if it is missing.
  func section(_ key: String) throws(DiscoveryError) -> YAMLSection? {
    guard let value = node[key], value.content != .null else { return nil }
    try requireMapping(value, name: key)
    return YAMLSection(node: value, path: path, provider: provider)
  }

  /// Returns the list of mappings for a key; empty if it is missing. With `keyForScalars`, an item may also be a single
  /// value, which becomes a mapping with only this key.
  func sections(_ key: String, keyForScalars: String? = nil) throws(DiscoveryError) -> [YAMLSection] {
    try items(key).map { (item) throws(DiscoveryError) in
      var item = item
      if let keyForScalars, case .scalar = item.content {
        item = YAMLNode(.mapping([YAMLField(key: keyForScalars, at: item.position, value: item)]), at: item.position)
      }
      try requireMapping(item, name: "an item of \(key)")
      return YAMLSection(node: item, path: path, provider: provider)
    }
  }

  /// Returns an error with the position of the value for a key, or of the mapping if there is no such value.
  func error(at key: String? = nil, _ message: String, remedy: String) -> DiscoveryError {
    error(at: key.flatMap { node[$0] } ?? node, message, remedy: remedy)
  }

  // MARK: - Type checks

  private func string(_ node: YAMLNode, name: String) throws(DiscoveryError) -> String {
    guard case .scalar(let text) = node.content else { throw typeError(node, name: name, expected: "a single value") }
    return text
  }

  private func items(_ key: String) throws(DiscoveryError) -> [YAMLNode] {
    guard let value = node[key], value.content != .null else { return [] }
    guard case .sequence(let items) = value.content else { throw typeError(value, name: key, expected: "a list") }
    return items
  }

  private func requireMapping(_ node: YAMLNode, name: String) throws(DiscoveryError) {
    switch node.content {
    case .null, .mapping: return
    case .scalar, .sequence: throw typeError(node, name: name, expected: "a mapping")
    }
  }

  private func typeError(_ node: YAMLNode, name: String, expected: String) -> DiscoveryError {
    error(at: node, "\(name) must be \(expected), not \(node.kind)", remedy: "correct the file")
  }

  private func error(at node: YAMLNode, _ message: String, remedy: String) -> DiscoveryError {
    DiscoveryError(
      .configuration, in: provider, "\(path.escapingControls):\(node.position): \(message)", remedy: remedy)
  }
}
