import JoinPrimitives

/// A list without a header. Its first line with several words decides the layout, which all lines must have.
struct PlainList {
  enum Layout { case empty, oneLine, oneWord, addresses, hostsFile, unknown }

  /// The first labels of the names that every machine has for itself in its hosts file.
  private static let ownNames: Set<String> = ["localhost", "localhost4", "localhost6", "broadcasthost"]

  let layout: Layout
  private let lines: LazyFilterSequence<TextLines>

  init(_ text: [UInt8]) {
    lines = TextLines(SavedText.withoutComments(text, isPlainText: true)).lazy.filter { !$0.isComment }
    layout = Self.layout(of: lines)
  }

  var hosts: some Sequence<ListedHost> { lines.flatMap(hosts(in:)) }

  private static func layout(of lines: some Sequence<TextLine>) -> Layout {
    let lineCount = Array(lines.prefix(2)).count
    guard let line = lines.first(where: { $0.words.count > 1 }) else { return lineCount > 0 ? .oneWord : .empty }
    if line.words.allSatisfy(isMeantAsAddress) { return .addresses }
    if addressAndNames(in: line) != nil, lineCount > 1 || line.hasColumns { return .hostsFile }
    return lineCount == 1 ? .oneLine : .unknown
  }

  private func hosts(in line: TextLine) -> [ListedHost] {
    let words = line.words
    var hosts: [ListedHost] { words.map { ListedHost(word: $0, line: line.number) } }
    switch layout {
    case .oneLine:
      // A sentence, such as the error message of a program, has no hosts.
      let mistakes = hosts.filter { !$0.isValid }
      return !mistakes.isEmpty && words.contains(where: \.isOrdinaryWord) ? mistakes : hosts
    case .empty, .oneWord, .unknown: return words.count == 1 ? hosts : misfit(line, expected: "one host")
    case .addresses: return words.allSatisfy(Self.isMeantAsAddress) ? hosts : misfit(line, expected: "only addresses")
    case .hostsFile:
      guard let (address, names) = Self.addressAndNames(in: line) else {
        return misfit(line, expected: "an address with its names, as in a hosts file")
      }
      let labels = names.map { $0.prefix { $0 != "." }.lowercased() }
      let isOwn = labels.contains { Self.ownNames.contains($0) || $0.hasPrefix("ip6-") && address.contains("::") }
      return isOwn || address == "127.0.1.1" ? [] : [ListedHost(word: address, name: names.first, line: line.number)]
    }
  }

  private func misfit(_ line: TextLine, expected: String) -> [ListedHost] {
    let stray = line.content.prefix(4096).text.unicodeScalars.first(where: \.isHidden)
    let cause = "expected \(expected)" + (stray.map { ", but the line contains \($0.nameInMessages)" } ?? "")
    let remedy = "write one host on each line and # before a title, or set path= to the column of a table"
    return [.failure(ListMistake(cause: cause, remedy: remedy, line: line.number))]
  }

  /// Returns whether a word is an IP address, a mistyped one such as `10.0.0.300`, or a placeholder.
  private static func isMeantAsAddress(_ word: String) -> Bool {
    let host = ListedHost(word: word)
    return host.isValid ? host.hostName == nil : word.contains(".") && !word.contains(where: \.isLetter)
  }

  /// Returns the parts of a line with one address, before its names or after its only one; nil for any other line.
  private static func addressAndNames(in line: TextLine) -> (address: String, names: [String])? {
    if line.bytes.contains(where: ",;|".utf8.contains) { return nil }
    var names = line.words
    let address = names.remove(at: names.count == 2 && !isMeantAsAddress(names[0]) ? 1 : 0)
    let hasOnlyNames = !names.contains { $0.contains(":") || $0.allSatisfy { $0.isNumber || $0 == "." || $0 == "/" } }
    return isMeantAsAddress(address) && hasOnlyNames ? (address, names) : nil
  }
}
