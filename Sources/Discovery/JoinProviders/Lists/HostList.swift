import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import YAMLTree

/// A list of hosts from a program, a web server or a file.
///
/// It is plain text (`HostsInText`), a table (`HostTable`), an inventory of Ansible, JSON or YAML. In the last two, a
/// host is a string, or an object with `host` or `address`, and perhaps `port` and `name`. The format of Prometheus
/// (https://prometheus.io/docs/prometheus/latest/http_sd/) is also valid.
struct HostList: Sendable {
  /// The option for the position of the hosts in JSON, YAML or a table.
  static let path = ProviderOption<[String]>(
    "path",
    "The keys that lead to the hosts in JSON or YAML, such as data.nodes.address, a table's column, or a group of "
      + "Ansible.", placeholder: "KEYS", expecting: "a list of keys with dots between them, such as data.nodes.address"
  ) { text in
    let keys = text.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    return keys.contains { $0.isEmpty || $0.contains(/[\[\]$]/) } ? nil : keys
  }

  /// The maximum number of hosts, including invalid ones.
  static let hostLimit = JSONLimits.elements
  /// The number of hosts after which the lookup can end, because of its deadline or its option `max`.
  private static let pageSize = 10_000
  /// The number of warnings on a page after which those about single rows are left out.
  private static let warningLimit: Int = 5
  private static let columnRemedy: String = "set path= to the title or the number of the column with the hosts"
  private static let sizeRemedy = "list only the members of one cluster"

  private let source: String
  private let provider: String
  private let path: [String]?
  private let hasPortOption: Bool
  private var content: Content = .hosts([])

  private enum Content {
    case text(String, warning: String? = nil)
    case table(HostTable)
    case document(JSONValue)
    case hosts([ListedHost])
  }

  /// Whether the list names a next page, as those of NetBox and Django do.
  var hasNextPage: Bool {
    if case .document(let value) = content { value["next"]?.text?.contains("/") == true } else { false }
  }

  /// Reads a list in the one format that its name and its start show. `source` is its name in messages, for example the
  /// path of the file.
  init(
    _ bytes: [UInt8], isYAML: Bool = false, source: String, options: ResolvedOptions, provider: String
  ) throws(DiscoveryError) {
    let source = source.escapingControls
    self.source = source
    self.provider = provider
    path = options[Self.path]
    hasPortOption = options[common: ProviderDeclaration.port] != nil
    let bytes: [UInt8] = SavedText.utf8(bytes)
    // Large lists are nearly always valid JSON, which needs none of the copies that other text does.
    content =
      if let document = strictJSON(bytes) { try read(document) } else { try read(text: bytes, isYAML: isYAML) }
  }

  private func read(text bytes: [UInt8], isYAML: Bool) throws(DiscoveryError) -> Content {
    if bytes.starts(with: "PK\u{3}\u{4}".utf8) {
      throw error("\(source) is a spreadsheet or a ZIP archive", remedy: "export the hosts as CSV")
    }
    if bytes.contains(0) {
      throw error(
        "\(source) contains a NUL byte, as UTF-16 without a byte order mark does", remedy: "save it as UTF-8 text")
    }
    // The usual cause is a failure, for example of a command in a script.
    if String(decoding: bytes, as: UTF8.self).unicodeScalars.allSatisfy(\.separatesWords) {
      throw error("\(source) is empty", remedy: "check what should have written the hosts; write [] if there are none")
    }
    let text = String(decoding: SavedText.withoutComments(bytes, isPlainText: true), as: UTF8.self)
    let start: [Substring] = TextLine.Reader(text).prefix(2).map { $0.content.prefix(300) }
    if start.first?.hasPrefix("<") == true {
      let login = provider == HTTPList.declaration.name ? "; if it is a login page, give credentials" : ""
      throw error("\(source) is a web page or XML", remedy: "use a list of hosts as plain text or JSON\(login)")
    }
    if start.first?.hasPrefix("```") == true {
      throw error("\(source) begins with a code fence", remedy: "remove the lines with ```")
    }
    if !isYAML, start.count == 1, start[0] != "[null]", AnsibleInventory.section(start[0]) != nil {
      throw error(
        "\(source) is a group without hosts, or a list without quotes",
        remedy: "put a host in double quotes, or write []")
    }
    if Self.beginsWithBracket(start) {
      let plain: [UInt8] = SavedText.withoutComments(bytes)
      // Without double quotes, it can only be YAML, or what Python prints.
      return try read(json(plain, orYAML: isYAML || !plain.contains(UInt8(ascii: "\"")) ? bytes : nil))
    }
    let name: String? = path?.joined(separator: ".")
    if !isYAML, let inventory = AnsibleInventory(ini: String(decoding: SavedText.document(bytes), as: UTF8.self)) {
      return try hosts(of: inventory, group: name)
    }
    if isYAML || Self.looksLikeYAML(start) || Self.hasKey(path?.first, in: text) { return try read(yaml(bytes)) }
    let layout = TableLayout.find(in: bytes, withoutComments: text, path: name)
    if path == nil, let layout, layout.isList { return .text(text, warning: layout.listWarning) }
    if let table = layout.flatMap({ HostTable($0, path: name, readsPorts: !hasPortOption) }) { return .table(table) }
    let beginsWithKey: Bool = start.first.map { $0.hasSuffix(":") || $0.contains(": ") } ?? false
    if path != nil, beginsWithKey || layout == nil { return try read(yaml(bytes)) }
    guard let layout else { return .text(text) }
    let column: String = name.map { "'\(UntrustedText.excerpt($0))'" } ?? "of hosts"
    let titles: String = layout.titleSummary.map { " (its titles are \($0))" } ?? ""
    throw error("the table in \(source) has no column \(column)\(titles)", remedy: Self.columnRemedy)
  }

  private func read(_ document: JSONValue) throws(DiscoveryError) -> Content {
    // A path can name a group, or lead to values as in any other document.
    guard path?.count ?? 1 == 1, let inventory = AnsibleInventory(document), inventory.hasGroup(path?.first) else {
      return .document(document)
    }
    return try hosts(of: inventory, group: path?.first)
  }

  /// Reports the valid hosts, page by page. Then throws an error if a host is invalid, or if all hosts lack an address.
  func report(to report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    var hosts: any IteratorProtocol<ListedHost>
    var page = SeedPage(rowCount: 0, origin: source)
    switch content {
    case .text(let text, let warning):
      let reader = HostsInText(text)
      (hosts, page.warnings) = (reader, reader.warnings.map { "\(source), \($0)" })
      if let warning { page.warnings.append("\(source): \(warning)") }
    case .table(let table):
      hosts = table
      page.warnings = table.warnings.map { "\(source): \($0)" }
    case .document(let value): hosts = HostsInDocument(value, path: path ?? [])
    case .hosts(let list): hosts = list.makeIterator()
    }
    var count = 0
    var hasAddress = false
    var mistake: DiscoveryError?
    while let host = hosts.next() {
      if page.rowCount == Self.pageSize {
        try await report(page)
        page = SeedPage(rowCount: 0, origin: source)
      }
      page.rowCount += 1
      if host.isCommentedOut {
        page.skip("commented out")
        continue
      }
      count += 1
      if count > Self.hostLimit { throw tooLong }
      if let warning = host.warning, page.warnings.count < Self.warningLimit {
        page.warnings.append("\(source), \(warning)")
      }
      do throws(ListedHost.Mistake) {
        page.add(try host.result())
        hasAddress = hasAddress || !page.seeds.isEmpty || !page.hosts.isEmpty
      } catch {
        page.skip("with an invalid address")
        let position = host.line.map { "line \($0)" } ?? "host \(count)"
        mistake =
          mistake ?? self.error("\(source), \(position): \(UntrustedText.excerpt(error.message))", remedy: error.remedy)
      }
    }
    if Task.isCancelled { throw cancelled }
    try await report(page)
    if let mistake { throw mistake }
    if count > 0, !hasAddress {
      if case .table = content { throw error("\(source) contains no address", remedy: Self.columnRemedy) }
      guard case .document = content else { throw error("\(source) contains no address", remedy: "") }
      let place = path.map { " at path=\(UntrustedText.excerpt($0.joined(separator: ".")))" } ?? ""
      throw error(
        "\(source) contains no address\(place)",
        remedy: "set path= to the keys that lead to the addresses, for example path=data.nodes.address")
    }
  }

  private var cancelled: DiscoveryError {
    DiscoveryError(.cancelled, in: provider, "reading \(source) was cancelled", remedy: "")
  }

  private var tooLong: DiscoveryError {
    error("\(source) has more than \(Self.hostLimit) hosts", remedy: Self.sizeRemedy)
  }

  private func error(_ message: String, remedy: String) -> DiscoveryError {
    DiscoveryError(.badResponse, in: provider, message, remedy: remedy)
  }
}

// MARK: - Formats

extension HostList {
  private func hosts(of inventory: AnsibleInventory, group: String?) throws(DiscoveryError) -> Content {
    if Task.isCancelled { throw cancelled }
    if inventory.isTooLong { throw tooLong }
    if inventory.hasGroup(group) { return .hosts(inventory.hosts(in: group)) }
    throw error(
      "\(source) has no group '\(UntrustedText.excerpt(group ?? ""))'",
      remedy: "correct path=")
  }

  /// Returns a list or object with strings that is JSON as it stands; nil for any other text.
  private func strictJSON(_ bytes: [UInt8]) -> JSONValue? {
    guard let first = bytes.first(where: { $0 > UInt8(ascii: " ") }), "[{".utf8.contains(first),
      bytes.contains(UInt8(ascii: "\""))
    else { return nil }
    return try? JSONValue(bytes, rowKeys: HostsInDocument.keys(for: path ?? []))
  }

  /// Reads JSON without comments. `yamlBytes` is the same list if it may be YAML, of which JSON is a part.
  private func json(_ bytes: [UInt8], orYAML yamlBytes: [UInt8]?) throws(DiscoveryError) -> JSONValue {
    do {
      return try JSONValue(bytes, rowKeys: HostsInDocument.keys(for: path ?? []))
    } catch let limit as JSONLimitError {
      throw error("\(source) \(limit)", remedy: Self.sizeRemedy)
    } catch {
      if let yamlBytes { return try yaml(yamlBytes) }
      // The decoder is faster, but only this reader knows the position of a mistake.
      return try document { () throws(YAMLError) in try JSONReader.read(bytes, valueLimit: JSONLimits.values) }
    }
  }

  private func yaml(_ bytes: [UInt8]) throws(DiscoveryError) -> JSONValue {
    try document { () throws(YAMLError) in try YAMLReader.read(bytes, valueLimit: JSONLimits.values) }
  }

  private func document(_ read: () throws(YAMLError) -> YAMLNode?) throws(DiscoveryError) -> JSONValue {
    do throws(YAMLError) {
      if !Task.isCancelled { return try read().map(JSONValue.init) ?? .array([]) }
    } catch {
      if !Task.isCancelled {
        throw self.error("\(source), line \(error.position.line): \(error.message)", remedy: error.remedy)
      }
    }
    throw cancelled
  }
}
