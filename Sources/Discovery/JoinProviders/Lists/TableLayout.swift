import JoinDiscovery
import JoinPrimitives

/// One way to read a text as a table: where its rows begin, what separates their cells, and the titles.
struct TableLayout: Sendable {
  /// The number of rows that decide between layouts.
  private static let sampleSize: Int = 20
  /// The maximum length of the line with the titles, in bytes.
  private static let headerLimit: Int = 4096
  /// The number of bytes after which no more rows are read to decide between layouts.
  private static let sampleByteLimit: Int = 32 << 10
  /// The maximum number of columns among which the hosts are found.
  static let columnLimit: Int = 256

  let syntax: TableSyntax
  /// The titles, which are all empty if the table has none.
  let titles: [ColumnTitle]
  /// The number of columns, including those beyond `columnLimit`.
  let width: Int
  /// Whether a column beyond `columnLimit` has a title.
  let hasIgnoredTitles: Bool
  /// The text below the titles.
  let lines: TextLine.Reader
  /// Whether the rows begin with plain numbers, so that `#2` is a row that is commented out.
  let hasPlainNumbers: Bool
  /// Whether the text is also a plain list, which it stays unless `path=` chooses a column.
  private(set) var isList: Bool = false

  /// Returns the layout that explains a text best; nil if it is no table. `path` counts as a known title.
  static func find(in text: String, path: String?) -> TableLayout? {
    var lines = TextLine.Reader(text)
    var scored: [(layout: TableLayout, score: [Int])] = []
    var hasSeenHashValue = false
    for _ in 0...HostsInText.titleLimit {
      let start = lines
      // The first line such as `#1,web1,10.0.0.5` may be a row, with the titles directly above it.
      guard
        let line = lines.next(orComment: {
          !hasSeenHashValue && $0.beginsWithHashValue && HostsInText.hasAddress($0.uncommented)
        })
      else { break }
      hasSeenHashValue = hasSeenHashValue || line.beginsWithHashValue
      let isRow = HostsInText.hasAddress(line)
      // A line such as `#,Name,IP` looks like a comment.
      let headers = (isRow || line.beginsWithHashValue ? [] : [(line, lines)]) + lines.comments.map { ($0, start) }
      for (header, rest) in headers where header.whole.utf8.count <= headerLimit {
        for layout in layouts(header: header, rest: rest) {
          if let score = layout.score(header: header, path: path) { scored.append((layout, score)) }
        }
      }
      if isRow { break }
    }
    return scored.max { $0.score.lexicographicallyPrecedes($1.score) }?.layout ?? withoutTitles(text)
  }

  /// Returns the first rows. The row that reaches `byteLimit` is the last one.
  func rows(limit: Int, byteLimit: Int = .max) -> [TableSyntax.Row] {
    var lines = lines
    var rows: [TableSyntax.Row] = []
    var byteCount = 0
    while rows.count < limit, byteCount < byteLimit, let line = lines.next(orComment: isRow) {
      rows.append(syntax.row(from: line, rest: &lines))
      byteCount += line.whole.utf8.count
    }
    return rows
  }

  func columns(in rows: [TableSyntax.Row]) -> [TableColumn] {
    titles.enumerated().map { TableColumn($0.offset, title: $0.element, rows: rows) }
  }

  /// Why a plain list may be meant as a table; nil if its columns are all alike.
  var listWarning: String? {
    let rows = rows(limit: Self.sampleSize)
    guard rows.allSatisfy({ $0.cells.count == width }) else { return nil }
    let columns = columns(in: rows).filter { !$0.isEmpty }
    guard columns.contains(where: { $0.isShared || $0.addressCount == 0 || $0.isPrivate != columns[0].isPrivate }),
      let choice = HostColumn(among: columns)
    else { return nil }
    return "every word is read as a host, but the lines look like a table; choose a column, as with "
      + "\(choice.column.option), or write one host on each line"
  }

  /// The first titles, for a message; nil if there are none.
  var titleSummary: String? {
    let texts = titles.map(\.text).filter { !$0.isEmpty }
    let shown = texts.prefix(8).map { "'\(UntrustedText.excerpt($0, limit: 40))'" }.joined(separator: ", ")
    return texts.isEmpty ? nil : texts.count > 8 ? "\(shown) and \(texts.count - 8) more" : shown
  }

  /// Returns whether a row has text to the right of the last column.
  func hasExtraCells(_ row: TableSyntax.Row) -> Bool { row.cells.dropFirst(width).contains { $0 != "" } }

  private init(syntax: TableSyntax, titles: [String], lines: TextLine.Reader) {
    self.syntax = syntax
    self.titles = titles.prefix(Self.columnLimit).map(ColumnTitle.init)
    width = titles.count
    hasIgnoredTitles = titles.dropFirst(Self.columnLimit).contains { !$0.isEmpty }
    var lines = lines
    lines.hasSemicolonColumns = syntax.separator == .character(";")
    self.lines = lines
    let firstCell = lines.next().flatMap { syntax.row(from: $0, rest: &lines)[0] }
    hasPlainNumbers = firstCell.flatMap { UInt($0) } != nil
  }

  // MARK: - Tables with titles

  /// Returns a layout for each separator. A `#` may belong to a title, or begin a comment.
  private static func layouts(header: TextLine, rest: TextLine.Reader) -> [TableLayout] {
    let withoutComment = TextLine(number: header.number, whole: Substring(header.whole.unicodeScalars.beforeRemark))
    let readings = header.whole == withoutComment.whole ? [header] : [withoutComment, header]
    return readings.flatMap { line in
      TableSyntax.Separator.all.map { separator in
        var rest = rest
        let syntax = TableSyntax(separator, titles: line.whole)
        let titles = syntax.row(from: line, rest: &rest).cells.map { $0 ?? "" }
        return TableLayout(syntax: syntax, titles: titles, lines: rest)
      }
    }
  }

  /// Returns how well the layout explains the first rows, where earlier numbers count more; nil if it does not.
  private func score(header: TextLine, path: String?) -> [Int]? {
    let pathKey = path.map { ColumnTitle($0).key }
    let knownCount = titles.count { $0.isKnown || $0.key == pathKey }
    let isNamed = titles.contains { $0.key == pathKey }
    // A line such as `Name : web1` is a key with its value.
    guard titles.count > 1 || isNamed,
      !titles.contains(where: { $0.text.hasPrefix(":") || !TableColumn.addresses(in: $0.text).isEmpty })
    else { return nil }
    let mayBeComment = titles.contains { $0.text.contains("#") }
    if mayBeComment, knownCount == 0 { return nil }
    let rows = rows(limit: Self.sampleSize, byteLimit: Self.sampleByteLimit)
    let columns = columns(in: rows)
    let addresses = columns.filter(\.hasAddresses)
    // Above rows that have only addresses, a comment or a line of unknown words describes a plain list.
    // `#ip,gateway` does not, because it says that some of the addresses are no hosts.
    let start = header.whole.drop(while: \.separatesWords)
    let isComment = start.hasPrefix("# ") || start.hasPrefix("#") && !titles.contains(where: \.isForeign)
    let isDescription = knownCount == 0 || isComment
    if isDescription, !isNamed, columns.allSatisfy({ $0.hasAddresses || $0.isEmpty }) { return nil }
    let hasTitledAddresses = addresses.contains { $0.title.isKnown }
    let misfits = rows.count { $0.cells.count < width || $0.cells.contains(nil) || hasExtraCells($0) }
    let isRegular = !rows.isEmpty && misfits * 2 < rows.count
    if mayBeComment {
      guard isRegular, !header.content.isEmpty || isHeaderNotComment(rows) else { return nil }
    }
    if syntax.separator == .space, titles.count > 1, !header.whole.contains("  "), !header.whole.contains("\t") {
      // `IP address` and `Our host list` are titles of the whole text.
      let hasTitledIP = addresses.contains { $0.title.namesAddresses } && misfits == 0
      guard knownCount == titles.count || hasTitledIP, !ColumnTitle(String(header.content)).namesAddresses else {
        return nil
      }
    }
    guard isNamed || hasHostTitle(hasRows: !rows.isEmpty) || isRegular && hasAddressesAndWords(columns) else {
      return nil
    }
    // A spreadsheet fills the row of a heading with empty cells.
    let blankCount = titles.count { $0.text.isEmpty }
    return [addresses.isEmpty ? 0 : 1, hasTitledAddresses ? 1 : 0, -misfits, knownCount, -blankCount]
  }

  /// Returns whether a line that begins with `#` has titles: those of numbered rows, or of CSV with addresses.
  private func isHeaderNotComment(_ rows: [TableSyntax.Row]) -> Bool {
    let isNumbered = rows.allSatisfy { row in row[0]?.allSatisfy { $0.isNumber || $0 == "#" } == true }
    if titles[0].key.isEmpty { return isNumbered || syntax.separator != .space && syntax.separator != .gap }
    guard case .character(let separator) = syntax.separator, separator != "\t" else { return false }
    // A comment such as `# server, agent` may describe a list.
    return titles.indices.contains { index in
      titles[index].namesAddresses && !TableColumn.addresses(in: rows[0][index] ?? "").isEmpty
    }
  }

  /// Returns whether a title names hosts. A line such as `server,agent` or `host, node2` is a list.
  private func hasHostTitle(hasRows: Bool) -> Bool {
    guard let title = titles.first(where: { $0.namesAddresses || $0.nameRank != nil }) else { return false }
    return titles.count(where: \.isKnown) > 1 || hasRows && title.text != "node" && title.text != "server"
  }

  /// Returns whether the rows are those of a table, and the titles are words rather than the names of hosts.
  private func hasAddressesAndWords(_ columns: [TableColumn]) -> Bool {
    columns.contains { $0.hasAddresses && !$0.title.key.isEmpty }
      && titles.contains { title in !title.key.isEmpty && !title.text.contains { $0.isNumber || $0 == "." } }
  }

  // MARK: - Tables without titles

  /// Returns the layout of rows that have an address in the same place, and are not a hosts file.
  private static func withoutTitles(_ text: String) -> TableLayout? {
    var lines = TextLine.Reader(text)
    let start = lines
    guard let first = lines.next(), first.whole.utf8.count <= headerLimit,
      !HostsInText.isHostsFile(start.prefix(sampleSize))
    else { return nil }
    let content = TextLine(number: first.number, whole: first.content)
    return TableSyntax.Separator.all.lazy.compactMap { separator -> TableLayout? in
      var rest = lines
      let syntax = TableSyntax(separator)
      let cells = syntax.row(from: content, rest: &rest).cells
      guard cells.count(where: { $0 != "" }) > 1 else { return nil }
      var layout = TableLayout(syntax: syntax, titles: cells.map { _ in "" }, lines: start)
      let rows = layout.rows(limit: HostsInText.sampleSize)
      let columns = layout.columns(in: rows)
      let isTable =
        rows.count > 1 && rows.allSatisfy { $0.cells.count > 1 } && columns.contains { $0.addressCount == rows.count }
      guard isTable else { return nil }
      layout.isList = HostsInText.isList(start.prefix(sampleSize))
      return layout
    }.first
  }
}
