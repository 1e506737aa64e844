import JoinPrimitives

/// Reads the hosts in plain text without comments, one at a time. The text is a list of hosts, a hosts file or a table,
/// each with or without a title.
struct HostsInText: IteratorProtocol {
  private enum Layout {
    case list
    /// Each line has an address and its names, as in `/etc/hosts`.
    case hostsFile
    case table(HostTable)
  }

  /// The number of lines that decide the layout.
  static let sampleSize: Int = 1000
  /// The maximum number of lines above the hosts.
  private static let titleLimit: Int = 5
  private static let titleWords: Set<String> = [
    "address", "addresses", "cluster", "host", "hostname", "hostnames", "hosts", "inventory", "ip", "ips", "list",
    "machines", "members", "nodes", "peers", "seeds", "servers",
  ]

  /// The parts of the text that could have another meaning.
  private(set) var warnings: [String] = []
  private var layout: Layout = .list
  private var lines: TextLine.Reader
  /// The remaining hosts of the current line.
  private var pending: ArraySlice<ListedHost> = []

  init(_ text: String) {
    lines = TextLine.Reader(text)
    let sample: [TextLine] = Array(lines.prefix(Self.sampleSize))
    let top: ArraySlice<TextLine> = sample.prefix(Self.titleLimit + 1).prefix { !Self.hasAddress($0) }
    var skipped: Int = 0
    if let (index, table) = top.enumerated().lazy.compactMap({ i, line in HostTable(header: line).map { (i, $0) } })
      .first
    {
      (layout, skipped) = (.table(table), index + 1)
    } else {
      skipped = Self.titleCount(in: top, before: sample)
      if skipped > 0 {
        warnings.append("line \(sample[0].number) is read as a title, not as hosts; write # before it")
      }
      detectHostsFile(sample.dropFirst(skipped))
    }
    for _ in 0..<skipped { _ = lines.next() }
    if case .table(let table) = layout { lines.hasSemicolonColumns = table.separator == ";" }
  }

  mutating func next() -> ListedHost? {
    while pending.isEmpty, let line = lines.next() {
      switch layout {
      case .list: pending = Self.hosts(in: line)[...]
      case .hostsFile: pending = Self.host(inHostsFile: line)[...]
      case .table(let table): pending = [table.host(in: line)]
      }
    }
    return pending.popFirst()
  }

  // MARK: - Layout

  private static func hasAddress(_ line: TextLine) -> Bool {
    line.words.prefix(100).contains(where: TextLine.isAddress)
  }

  /// Returns the number of title lines. A line after them must begin with something that is hardly a word.
  private static func titleCount(in top: ArraySlice<TextLine>, before sample: [TextLine]) -> Int {
    let titles: ArraySlice<TextLine> = top.prefix { line in
      let words: [String] = Array(line.words.prefix(100))
      let isCapitalized: Bool = words.first.map { $0.first?.isUppercase == true && $0.allSatisfy(\.isLetter) } ?? false
      return isCapitalized || line.content.hasSuffix(":") || words.contains { titleWords.contains($0.lowercased()) }
    }
    let next: String = sample.dropFirst(titles.count).first?.words.first ?? ""
    return next.contains { $0.isNumber || $0 == "." || $0 == ":" } ? titles.count : 0
  }

  private mutating func detectHostsFile(_ lines: ArraySlice<TextLine>) {
    var linesWithNames: [TextLine] = []
    for line in lines {
      let words: [String] = line.words
      let hasOnlyNames: Bool = !words.dropFirst().contains { $0.contains(":") || TextLine.isAddress($0) }
      guard let first = words.first, first.utf8.count < 100, IPAddress(first) != nil || Subnet(first) != nil,
        hasOnlyNames, !line.text.contains(where: { $0 == "," || $0 == ";" })
      else { return }
      if words.count > 1 { linesWithNames.append(line) }
    }
    guard let first = linesWithNames.first else { return }
    if lines.count > 1 || first.content.contains("\t") || first.content.contains("  ") {
      layout = .hostsFile
    } else {
      // Programs print lists like this.
      warnings.append(
        "line \(first.number) is read as several hosts; to confirm this, separate them with commas; if the names "
          + "belong to the address, as in a hosts file, write a tab after it")
    }
  }

  // MARK: - Lines

  private static func hosts(in line: TextLine) -> [ListedHost] {
    let words: [String] = line.words
    let hosts: [ListedHost] = words.map { ListedHost(host: $0, line: line.number) }
    // Words without a dot are valid hosts, but in a sentence or a comment they are not meant as such.
    func isWord(_ text: String?) -> Bool { text?.allSatisfy { $0.isLetter || $0 == "-" } ?? false }
    guard line.content.hasSuffix(":") || words.contains(where: isWord) else { return hosts }
    if line.content.hasSuffix(":"), isWord(words.last.map { String($0.dropLast()) }), !hasAddress(line) { return [] }
    if let comment = line.text.firstRange(of: " ;") {
      var host: ListedHost = ListedHost(host: nil, line: line.number)
      host.mistake = ListedHost.Mistake(
        message: "';' may begin a comment or separate hosts", remedy: "write # for a comment, or a comma")
      return Self.hosts(in: TextLine(number: line.number, text: line.text[..<comment.lowerBound])) + [host]
    }
    let isValid: Bool = hosts.allSatisfy { (try? $0.result()) != nil }
    return isValid ? hosts : hosts.filter { !isWord($0.host) || (try? $0.result()) == nil }
  }

  /// Returns the address of a line with its first name, unless it is a line that every machine has for itself.
  private static func host(inHostsFile line: TextLine) -> [ListedHost] {
    let words: [String] = line.words
    let isOwn: Bool =
      words.first == "127.0.1.1"
      || words.contains { $0.lowercased().prefixMatch(of: /localhost[46]?(\.|$)|ip6-|broadcasthost$/) != nil }
    return isOwn ? [] : [ListedHost(host: words.first, name: words.dropFirst().first, line: line.number)]
  }
}
