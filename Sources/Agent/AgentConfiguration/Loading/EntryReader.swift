import JoinDiscovery
import JoinPrimitives
import YAMLTree

/// Reads and checks the entries of `retry-join` or `join`.
struct EntryReader {
  private static let maximumCount = 1000

  private let key: String
  private var context: ConfigurationContext
  private var entries: [ConfiguredEntry] = []
  /// The number of entries so far, valid or not. One string can contain many.
  private var count = 0
  private var emptyCount = 0
  private var depth: EntryValidator.Depth { context.skipsReferences ? .values : .references }

  /// Returns the valid entries of a value. Adds problems and warnings to the context.
  static func entries(in node: ConfigNode, key: String, _ context: inout ConfigurationContext) -> [ConfiguredEntry] {
    var reader = EntryReader(key: key, context: context)
    reader.read(node)
    guard reader.count <= maximumCount else {
      context.problems.append(
        ConfigurationProblem(
          at: node.origin, key: key, "there are more than \(maximumCount) entries",
          remedy: "use a DNS name or a cloud query instead"))
      return []
    }
    context = reader.context
    let numbered = reader.entries.map(\.entry).numberingLookalikes(using: context.registry)
    return zip(numbered, reader.entries).map { ConfiguredEntry($0, at: $1.origin) }
  }

  private mutating func read(_ node: ConfigNode) {
    switch node.content {
    case .null: break
    case .sequence(let items): for item in items { readItem(item) }
    case .scalar, .mapping: readItem(node)
    }
    if emptyCount > 0 {
      let entries = emptyCount == 1 ? "an empty entry" : "\(emptyCount) empty entries"
      context.warn("\(node.origin): ignored \(entries) of \(key)")
    }
  }

  private mutating func readItem(_ node: ConfigNode) {
    guard count <= Self.maximumCount else { return }
    switch node.content {
    case .null: emptyCount += 1
    case .sequence where node.isAddressInBrackets:
      count += 1
      context.problems.append(ConfigurationProblem(node.bracketError, at: node.origin, key: key))
    case .sequence:
      count += 1
      report(node, "expected an entry, found a list", remedy: "write each entry as a string or a mapping")
    case .scalar(let text):
      // A block string can contain a YAML list.
      if text.hasPrefix("- "), let root = try? YAMLReader.read(Array(text.utf8)),
        case .sequence(let items) = root.content
      {
        for item in items { readItem(ConfigNode(item) { _ in node.origin }) }
        return
      }
      // As in Dkron, hosts may follow a query in flags and variables.
      let all = context.validator.read(text, checking: depth, splitsTrailingHosts: !node.origin.isFile)
      let given = all.filter { !$0.isEmpty }
      count += given.count
      emptyCount += all.count - given.count
      if Self.hasStrayKey(text, entries: given) {
        context.problems.append(ConfigurationProblem(node.strayKeyError, at: node.origin, key: key))
        return
      }
      if node.origin.isFlag, let problem = ConfigurationProblem(fileName: text, at: node.origin) {
        guard given.allSatisfy({ $0.mistake == nil }) else { return context.problems.append(problem) }
        context.warnings.append(problem.explanation)
      }
      for entry in given { add(entry, at: node) }
    case .mapping(let fields):
      count += 1
      let mapping: [(key: String, value: MappingValue)]
      do {
        mapping = try Self.mapping(fields)
      } catch {
        context.problems.append(ConfigurationProblem(error, at: node.origin, key: key))
        return
      }
      do {
        add(context.validator.check(try JoinEntry(mapping: mapping, using: context.registry), depth), at: node)
      } catch {
        report(node, context.validator.checkingCorrection(of: error))
      }
    }
  }

  /// Returns whether a word of a text looks like a gossip key. In a valid query, it may be a token, and does not count.
  private static func hasStrayKey(_ text: String, entries: [CheckedEntry]) -> Bool {
    let hasOnlyValidQueries = entries.allSatisfy { checked in
      if case .query? = checked.entry?.kind { checked.mistake == nil } else { false }
    }
    return !hasOnlyValidQueries && text.split(whereSeparator: \.isWhitespace).contains(where: Secret.looksLikeGossipKey)
  }

  private static func mapping(_ fields: [ConfigField]) throws(ValueError) -> [(key: String, value: MappingValue)] {
    try fields.map { (field) throws(ValueError) in
      switch field.value.content {
      case .scalar(let text): (field.key, .text(text))
      case .mapping(let inner): (field.key, .mapping(try mapping(inner)))
      case .sequence(let items):
        (field.key, .list(try items.map { (item) throws(ValueError) in try item.string() }))
      case .null:
        throw ValueError(
          "'\(field.shownKey)' has no value", remedy: "write a value", at: field.keyOrigin)
      }
    }
  }

  /// Adds the entry, or reports why it is invalid.
  private mutating func add(_ checked: CheckedEntry, at node: ConfigNode) {
    guard let entry = checked.entry, checked.mistake == nil else {
      for error in checked.problems { report(node, error) }
      return
    }
    context.warnings += (checked.problems + checked.warnings).map { error in
      ConfigurationProblem(at: node.origin, key: key, error.message, remedy: error.remedy).explanation
    }
    entries.append(ConfiguredEntry(entry, at: node.origin))
    if node.origin.isFlag, let query = try? context.validator.resolve(entry) {
      context.exposedOptions += query.options.keysOfInlineSecrets.map { "\(node.origin) (\($0))" }
    }
  }

  private mutating func report(_ node: ConfigNode, _ message: String, remedy: String) {
    context.problems.append(ConfigurationProblem(at: node.origin, key: key, message, remedy: remedy))
  }

  private mutating func report(_ node: ConfigNode, _ error: EntryError) {
    context.problems.append(
      ConfigurationProblem(at: node.origin, key: key, error.message, remedy: error.remedy, details: error.details))
  }
}
