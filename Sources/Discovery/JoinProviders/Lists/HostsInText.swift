import JoinPrimitives

/// Reads the hosts in plain text without comments, one at a time. The text is a list of hosts or a hosts file,
/// each with or without a title.
struct HostsInText: IteratorProtocol {
  /// The number of lines that decide the layout.
  static let sampleSize: Int = 1000
  /// The maximum number of lines above the hosts.
  static let titleLimit: Int = 5
  private static let titleWords: Set<String> = [
    "address", "addresses", "cluster", "host", "hostname", "hostnames", "hosts", "inventory", "ip", "ips", "list",
    "machines", "members", "nodes", "peers", "seeds", "servers",
  ]

  /// The parts of the text that could have another meaning.
  private(set) var warnings: [String] = []
  /// Whether each line has one address and its names, as in `/etc/hosts`.
  private var isHostsFile: Bool = false
  private var lines: TextLine.Reader
  /// The remaining hosts of the current line.
  private var pending: any IteratorProtocol<ListedHost> = [].makeIterator()

  init(_ text: String) {
    lines = TextLine.Reader(text)
    let sample: [TextLine] = Array(lines.prefix(Self.sampleSize))
    let top: ArraySlice<TextLine> = sample.prefix(Self.titleLimit + 1).prefix { !Self.hasAddress($0) }
    let skipped: Int = Self.titleCount(in: top, before: sample)
    if skipped > 0 {
      let lines: String = "the text before line \(sample[skipped].number)"
      warnings.append("\(lines) is read as a title; write # before it, or move it down if it names hosts")
    }
    if let header = sample.dropFirst(skipped).first(where: Self.hasColumnTitles) {
      warnings.append("line \(header.number) looks like the titles of a table; write # before the lines above it")
    }
    detectHostsFile(sample.dropFirst(skipped))
    for _ in 0..<skipped { _ = lines.next() }
  }

  mutating func next() -> ListedHost? {
    while true {
      if let host = pending.next() { return host }
      guard let line = lines.next() else { return nil }
      if isHostsFile {
        pending = Self.host(inHostsFile: line).makeIterator()
      } else if line.whole.utf8.count > 4096 {
        // A very long line is not a sentence, and is read piece by piece.
        pending = line.words.lazy.map { ListedHost(host: $0, line: line.number) }.makeIterator()
      } else {
        pending = Self.hosts(in: line).makeIterator()
      }
    }
  }

  // MARK: - Layout

  static func hasAddress(_ line: TextLine) -> Bool {
    line.firstWords.contains(where: TextLine.isAddress)
  }

  private static func hasColumnTitles(_ line: TextLine) -> Bool {
    let words: [String] = line.firstWords
    return words.count > 1 && !hasAddress(line)
      && words.contains { $0.allSatisfy(\.isLetter) && ColumnTitle($0).namesAddresses }
  }

  /// Returns the number of title lines. A line after them must begin with something that is hardly a word.
  private static func titleCount(in top: ArraySlice<TextLine>, before sample: [TextLine]) -> Int {
    let titles: ArraySlice<TextLine> = top.prefix { line in
      let words: [String] = line.firstWords
      let isCapitalized: Bool = words.first.map { $0.first?.isUppercase == true && $0.allSatisfy(\.isLetter) } ?? false
      return isCapitalized || line.content.hasSuffix(":") || words.contains { titleWords.contains($0.lowercased()) }
    }
    let next: String = sample.dropFirst(titles.count).first?.firstWords.first ?? ""
    if next.contains(where: { $0.isNumber || $0 == "." || $0 == ":" }) { return titles.count }
    // The titles of columns, such as `NAME` or `Rechner;Rolle`.
    guard sample.count > 1, let words = top.first?.firstWords,
      words.allSatisfy({ $0.first?.isUppercase == true && $0.allSatisfy(\.isLetter) })
    else { return 0 }
    return words.count > 1 || ColumnTitle(words.joined()).isKnown ? 1 : 0
  }

  /// Returns whether at least half of the words are addresses, and not every line has something that is no host.
  static func isList(_ lines: some Sequence<TextLine>) -> Bool {
    let rows: [[String]] = lines.map(\.firstWords)
    return rows.joined().count(where: TextLine.isAddress) * 2 >= rows.joined().count
      && rows.contains { $0.allSatisfy { (try? ListedHost(host: $0).result()) != nil } }
  }

  /// Returns whether each line has one address, and otherwise only names.
  static func isHostsFile(_ lines: some Sequence<TextLine>) -> Bool {
    lines.allSatisfy { line in
      addressAndNames(line.firstWords) != nil && !line.content.contains { ",;|".contains($0) }
    }
  }

  private mutating func detectHostsFile(_ lines: ArraySlice<TextLine>) {
    let mixed: TextLine? = lines.first { line in
      let words: [String] = line.firstWords
      return words.count > 1 && words.contains(where: TextLine.isAddress) && !words.allSatisfy(TextLine.isAddress)
        && !line.content.contains { $0 == "," || $0 == ";" }
    }
    guard let mixed else { return }
    if Self.isHostsFile(lines), lines.count > 1 || mixed.content.contains("\t") || mixed.content.contains("  ") {
      isHostsFile = true
    } else {
      // Programs print lists like this, but the other words may also describe the address.
      warnings.append(
        "line \(mixed.number) is read as several hosts; to confirm this, separate them with commas; if the names "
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
