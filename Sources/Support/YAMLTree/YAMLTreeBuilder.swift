/// Builds a tree from the values that a parser reads one by one.
///
/// The size of the tree is limited, because aliases can expand a small file to billions of values.
struct YAMLTreeBuilder {
  /// A list or mapping whose end has not been read yet.
  private struct Container {
    let position: FilePosition
    let isMapping: Bool
    let anchor: String?
    var items: [YAMLNode] = []
    var fields: [YAMLField] = []
    /// The key whose value comes next.
    var key: (text: String, position: FilePosition)?
  }

  /// The maximum nesting of lists and mappings.
  private static let depthLimit = 32

  /// The maximum number of values, after the expansion of aliases.
  private let countLimit: Int
  /// The keys of the outermost mapping that must not be repeated, in lower case; nil if no key may be repeated at all.
  private let uniqueKeys: Set<String>?
  private var containers: [Container] = []
  /// The values that an alias can repeat, by the name of their anchor.
  private var anchors: [String: (node: YAMLNode, keyText: String?)] = [:]
  private var count = 0
  /// The outermost value; nil until its end has been read.
  private(set) var root: YAMLNode?

  /// Creates a builder without values.
  init(valueLimit: Int, uniqueKeys: Set<String>?) {
    countLimit = valueLimit
    self.uniqueKeys = uniqueKeys
  }

  /// Adds a value, or a key where a mapping expects one. `keyText` is the text of the node in case it is a key,
  /// for example `~` for a null; nil if it cannot be one.
  mutating func add(_ node: YAMLNode, keyText: String?, anchor: String? = nil) throws(YAMLError) {
    let isKey: Bool = containers.last.map { $0.isMapping && $0.key == nil } ?? false
    if !isKey { try increaseCount(by: 1, at: node.position) }
    if let anchor { anchors[anchor] = (node, keyText) }
    try insert(node, keyText: keyText)
  }

  /// Adds a copy of the value that `anchor` names.
  mutating func addAlias(_ anchor: String, at position: FilePosition) throws(YAMLError) {
    guard let (node, keyText) = anchors[anchor] else {
      throw YAMLError(
        "unknown alias", at: position,
        remedy: "define the anchor (&name) before the alias (*name), or put text that begins with '*' in quotes")
    }
    try increaseCount(by: node.count, at: position)
    try checkDepth(containers.count + node.depth, at: position)
    try insert(YAMLNode(node.content, at: position, isPlain: node.isPlain), keyText: keyText)
  }

  /// Begins a list.
  mutating func openSequence(at position: FilePosition, anchor: String? = nil) throws(YAMLError) {
    try open(Container(position: position, isMapping: false, anchor: anchor))
  }

  /// Begins a mapping.
  mutating func openMapping(at position: FilePosition, anchor: String? = nil) throws(YAMLError) {
    try open(Container(position: position, isMapping: true, anchor: anchor))
  }

  /// Ends the innermost list or mapping.
  mutating func close() throws(YAMLError) {
    guard let container = containers.popLast() else { return }
    let content: YAMLNode.Content =
      container.isMapping ? .mapping(try merge(container.fields)) : .sequence(container.items)
    try add(YAMLNode(content, at: container.position), keyText: nil, anchor: container.anchor)
  }

  private mutating func open(_ container: Container) throws(YAMLError) {
    try checkDepth(containers.count + 1, at: container.position)
    if let parent = containers.last, parent.isMapping, parent.key == nil { throw Self.invalidKey(container.position) }
    containers.append(container)
  }

  private mutating func insert(_ node: YAMLNode, keyText: String?) throws(YAMLError) {
    guard let parent = containers.indices.last else {
      root = node
      return
    }
    if !containers[parent].isMapping {
      containers[parent].items.append(node)
    } else if let key = containers[parent].key {
      containers[parent].fields.append(YAMLField(key: key.text, at: key.position, value: node))
      containers[parent].key = nil
    } else if let keyText {
      containers[parent].key = (keyText, node.position)
    } else {
      throw Self.invalidKey(node.position)
    }
  }

  // MARK: - Limits

  private mutating func increaseCount(by addedCount: Int, at position: FilePosition) throws(YAMLError) {
    count += addedCount
    // Only a list of hosts is this long, and its lookup has a deadline.
    if count > YAMLReader.valueLimit, Task.isCancelled {
      throw YAMLError("reading was cancelled", at: position, remedy: "no action needed")
    }
    if count > countLimit {
      throw YAMLError(
        "the file has more than \(countLimit) values", at: position, remedy: "check that this is the right file")
    }
  }

  private func checkDepth(_ depth: Int, at position: FilePosition) throws(YAMLError) {
    if depth > Self.depthLimit {
      throw YAMLError(
        "values are nested more than \(Self.depthLimit) levels deep", at: position,
        remedy: "check that this is the right file")
    }
  }

  private static func invalidKey(_ position: FilePosition) -> YAMLError {
    YAMLError(
      "a list or mapping cannot be a key", at: position, remedy: "put text that begins with '{' or '[' in quotes")
  }

  // MARK: - Merge keys

  /// Replaces the key `<<` with the fields of the mappings that it refers to (https://yaml.org/type/merge.html). The
  /// mapping's own fields take precedence over the added ones, and earlier mappings over later ones.
  private func merge(_ fields: [YAMLField]) throws(YAMLError) -> [YAMLField] {
    var merged: [YAMLField] = []
    var lineOfKey: [String: Int] = [:]
    for field in fields where field.key != "<<" {
      if let line = lineOfKey.updateValue(field.position.line, forKey: field.key),
        uniqueKeys.map({ containers.isEmpty && $0.contains(field.key.lowercased()) }) ?? true
      {
        throw YAMLError(
          "'\(YAMLField.excerpt(of: field.key))' is already set on line \(line)", at: field.position,
          remedy: "write it once, and put several values into one list")
      }
      merged.append(field)
    }
    for field in fields where field.key == "<<" {
      let mappings = if case .sequence(let items) = field.value.content { items } else { [field.value] }
      for mapping in mappings where mapping.content != .null {
        guard case .mapping(let addedFields) = mapping.content else {
          throw YAMLError(
            "'<<' can only merge mappings", at: mapping.position,
            remedy: "write '<<: *name', where *name refers to a mapping")
        }
        for added in addedFields where lineOfKey[added.key] == nil {
          lineOfKey[added.key] = added.position.line
          merged.append(added)
        }
      }
    }
    return merged
  }
}

extension YAMLNode {
  /// The number of values, including the node itself.
  fileprivate var count: Int {
    switch content {
    case .null, .scalar: 1
    case .sequence(let items): items.reduce(1) { $0 + $1.count }
    case .mapping(let fields): fields.reduce(1) { $0 + $1.value.count }
    }
  }

  /// The number of levels of lists and mappings: 0 for a single value, 1 for a list of single values.
  fileprivate var depth: Int {
    switch content {
    case .null, .scalar: 0
    case .sequence(let items): 1 + (items.lazy.map(\.depth).max() ?? 0)
    case .mapping(let fields): 1 + (fields.lazy.map(\.value.depth).max() ?? 0)
    }
  }
}
