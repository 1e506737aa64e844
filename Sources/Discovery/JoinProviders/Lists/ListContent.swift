import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import YAMLTree

/// The items of a list, read in the one format that its name and its first lines show.
struct ListContent {
  /// The keys with which services name the next page of a list.
  private static let nextPageKeys: [[String]] = [
    ["next"], ["nextLink"], ["@odata.nextLink"], ["nextToken"], ["nextPageToken"], ["links", "next"],
    ["links", "next", "href"], ["links", "pages", "next"], ["metadata", "continue"],
  ]

  private let path: [String]
  private let readsPorts: Bool
  private(set) var hosts: any Sequence<ListedHost> = []
  private(set) var hasNextPage: Bool = false
  /// Whether the text ends with a bracket or a line break, and so not in the middle of a host.
  let hasClearEnd: Bool

  init(_ text: [UInt8], isYAML: Bool, options: ResolvedOptions) throws(ListMistake) {
    path = options[HostList.path] ?? []
    readsPorts = options[common: ProviderDeclaration.port] == nil
    let start = Array(TextLines(text).lazy.filter { !$0.isComment }.prefix(100))
    if text.contains(0) { throw ListMistake(cause: "it has a NUL byte", remedy: "save it as CSV or text, in UTF-8") }
    if text.allSatisfy(\.isWhitespace) {
      throw ListMistake(cause: "it is empty", remedy: "check what should have written it; write [] for no hosts")
    }
    if start.first?.begins(with: "<") == true {
      throw ListMistake(cause: "it is a web page or XML", remedy: "use text or JSON; for a login page, add credentials")
    }
    let isJSON = !isYAML && Self.beginsWithBracket(start)
    hasClearEnd = isJSON || text.last?.isLineBreak == true
    guard isJSON || isYAML || looksLikeYAML(start) else {
      hosts = try hosts(inText: text)
      return
    }
    do {
      try LazyValue.read(text, isJSON: isJSON) { try read($0) }
    } catch let error as YAMLError {
      throw ListMistake(cause: error.message, remedy: error.remedy, line: error.position.line)
    } catch {
      throw error as? ListMistake ?? ListMistake(cause: "it \(error)", remedy: HostList.tooLong.remedy)
    }
  }

  /// Returns whether the lines begin a list or an object, and not `[2001:db8::1]:8946` or a group of Ansible.
  private static func beginsWithBracket(_ start: [TextLine]) -> Bool {
    guard let line = start.first, line.begins(with: "[") else { return start.first?.begins(with: "{") == true }
    return IPAddress(line.textInBrackets)?.family != .v6 && !AnsibleInventory.beginsGroup(line)
  }

  /// Returns whether the lines begin with an item, or with keys of which one has a block below it or begins the path.
  private func looksLikeYAML(_ start: [TextLine]) -> Bool {
    let lines = start.map { $0.bytes.prefix(300).prefix { $0 != .hash }.text.lowercased() }
    let hasKey = path.prefix(1).contains { key in lines.contains { $0.hasPrefix("\(key.lowercased()):") } }
    let hasBlock = zip(lines, lines.dropFirst()).contains { " -".contains($1.first ?? "#") && $0.contains(/:\s*$/) }
    return start.first?.begins(with: "- ") == true || (hasKey || hasBlock) && lines[0].contains(/:(\s|$)/)
  }

  private func hosts(inText text: [UInt8]) throws(ListMistake) -> any Sequence<ListedHost> {
    let name = path.isEmpty ? nil : path.joined(separator: ".")
    if let inventory = AnsibleInventory(ini: text) { return try inventory.hosts(in: name ?? "all") }
    if let table = try HostTable.find(in: text, path: name) { return table.hosts(readsPorts: readsPorts) }
    let list = PlainList(text)
    if list.layout == .addresses, let comment = TableHeader.firstComment(in: text, with: FieldNames.addressKeys) {
      throw comment.question("this may be a comment or the header of a table")
    }
    // Lines that all begin with `;` may be a table whose first column is empty.
    let mayBeTable = name != nil || list.layout == .empty && TextLines(text).contains { $0.begins(with: ";") }
    guard mayBeTable || list.layout == .unknown else { return list.hosts }
    let cause = name.map { "there is no column \($0.quotedExcerpt)" } ?? "no column has a title such as IP"
    let header = TableHeader.candidates(in: text).first { $0.fitsNextRow && !$0.isComment }
    if header == nil, !mayBeTable { return list.hosts }
    throw header?.question(cause) ?? ListMistake(cause: cause, remedy: "check the header of the table, and path=")
  }

  private mutating func read(_ document: LazyValue) throws(ListMistake) {
    hasNextPage = Self.nextPageKeys.contains { keys in
      keys.reduce(document) { $0.object?.value(forKeyLike: $1) ?? .null }.string?.isEmpty == false
    }
    // A path can name a group, or lead to values as in any other document.
    if path.count <= 1, let inventory = AnsibleInventory(document), inventory.groups[path.first ?? "all"] != nil {
      hosts = try inventory.hosts(in: path.first ?? "all")
    } else {
      hosts = try HostsInDocument.hosts(in: document, path: path, readsPorts: readsPorts)
    }
  }
}
