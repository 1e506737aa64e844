import JoinPrimitives

/// Reads the hosts in plain text without comments, one at a time. The text is a list of hosts, a hosts file or a table,
/// each with or without a title.
struct HostsInText: IteratorProtocol {
  private enum Layout {
    case list
    /// Each line has one address and its names, as in `/etc/hosts`.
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
  private var pending: any IteratorProtocol<ListedHost> = [].makeIterator()

  init(_ text: String) {
    lines = TextLine.Reader(text)
    let sample: [TextLine] = Array(lines.prefix(Self.sampleSize))
    let top: ArraySlice<TextLine> = sample.prefix(Self.titleLimit + 1).prefix { !Self.hasAddress($0) }
    var skipped: Int = 0
    if let (index, table) = top.enumerated().lazy.compactMap({ i, line in
      HostTable(header: line, hasRows: i + 1 < sample.count).map { (i, $0) }
    })
    .first {
      (layout, skipped) = (.table(table), index + 1)
    } else {
      skipped = Self.titleCount(in: top, before: sample)
      if skipped > 0 {
        let lines: String = "the text before line \(sample[skipped].number)"
        warnings.append("\(lines) is read as a title; write # before it, or move it down if it names hosts")
      }
      detectHostsFile(sample.dropFirst(skipped))
    }
    for _ in 0..<skipped { _ = lines.next() }
    if case .table(let table) = layout { lines.hasSemicolonColumns = table.hasSemicolons }
  }

  mutating func next() -> ListedHost? {
    while true {
      if let host = pending.next() { return host }
      guard let line = lines.next() else { return nil }
      switch layout {
      // A very long line is not a sentence, and is read piece by piece.
      case .list where line.whole.utf8.count > 4096:
        pending = line.words.lazy.map { ListedHost(host: $0, line: line.number) }.makeIterator()
      case .list: pending = Self.hosts(in: line).makeIterator()
      case .hostsFile: pending = Self.host(inHostsFile: line).makeIterator()
      case .table(let table): return table.host(in: line)
      }
    }
  }

  // MARK: - Layout

  private static func hasAddress(_ line: TextLine) -> Bool {
    line.firstWords.contains(where: TextLine.isAddress)
  }

  /// Returns the number of title lines. A line after them must begin with something that is hardly a word.
  private static func titleCount(in top: ArraySlice<TextLine>, before sample: [TextLine]) -> Int {
    let titles: ArraySlice<TextLine> = top.prefix { line in
      let words: [String] = line.firstWords
      let isCapitalized: Bool = words.first.map { $0.first?.isUppercase == true && $0.allSatisfy(\.isLetter) } ?? false
      return isCapitalized || line.content.hasSuffix(":") || words.contains { titleWords.contains($0.lowercased()) }
    }
    let next: String = sample.dropFirst(titles.count).first?.firstWords.first ?? ""
    return next.contains { $0.isNumber || $0 == "." || $0 == ":" } ? titles.count : 0
  }

  private mutating func detectHostsFile(_ lines: ArraySlice<TextLine>) {
    var linesWithNames: [TextLine] = []
    for line in lines {
      let words: [String] = line.firstWords
      guard Self.addressAndNames(words) != nil, !line.content.contains(where: { $0 == "," || $0 == ";" }) else {
        return
      }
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
    let words: [String] = Array(line.words)
    let hosts: [ListedHost] = words.map { ListedHost(host: $0, line: line.number) }
    // Words without a dot are valid hosts, but in a sentence or a comment they are not meant as such.
    func isWord(_ text: String?) -> Bool { text?.allSatisfy { $0.isLetter || $0 == "-" } ?? false }
    guard line.content.hasSuffix(":") || words.contains(where: isWord) else { return hosts }
    if line.content.hasSuffix(":"), isWord(words.last.map { String($0.dropLast()) }), !hasAddress(line) { return [] }
    if line.content.contains(where: { $0 == ";" }), let comment = line.content.firstRange(of: " ;") {
      var host = ListedHost(host: nil, line: line.number)
      host.mistake = ListedHost.Mistake(
        message: "';' may begin a comment or separate hosts", remedy: "write # for a comment, or a comma")
      return Self.hosts(in: TextLine(number: line.number, whole: line.whole[..<comment.lowerBound])) + [host]
    }
    if hosts.count == 1 { return hosts }
    let isValid: [Bool] = hosts.map { (try? $0.result()) != nil }
    return isValid.contains(false) ? zip(hosts, isValid).filter { !$1 || !isWord($0.host) }.map(\.0) : hosts
  }

  /// Returns the parts of a line with one address, before its names or after its only one; nil for any other line.
  private static func addressAndNames(_ words: [String]) -> (address: String, names: [String])? {
    let index: Int = words.count == 2 && !TextLine.isAddress(words[0]) ? 1 : 0
    guard (1..<TextLine.wordLimit).contains(words.count), TextLine.isAddress(words[index]) else { return nil }
    var names: [String] = words
    let address: String = names.remove(at: index)
    let hasOnlyNames: Bool = !names.contains {
      $0.contains(":") || $0.allSatisfy { $0.isNumber || $0 == "." || $0 == "/" }
    }
    return hasOnlyNames ? (address, names) : nil
  }

  /// Returns the address of a line with its first name, unless it is a line that every machine has for itself.
  private static func host(inHostsFile line: TextLine) -> [ListedHost] {
    // Only the first lines have decided the layout.
    guard let (address, names) = addressAndNames(line.firstWords) else { return hosts(in: line) }
    let isOwn: Bool =
      address == "127.0.1.1"
      || names.contains { $0.hasPrefix("ip6-") && address.contains("::") || isOwnName($0) }
    return isOwn ? [] : [ListedHost(host: address, name: names.first, line: line.number)]
  }

  private static func isOwnName(_ name: String) -> Bool {
    let name = name.lowercased()
    let label = name.prefix { $0 != "." }
    return label == "localhost" || label == "localhost4" || label == "localhost6" || name == "broadcasthost"
  }
}
