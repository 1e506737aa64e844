import JoinPrimitives

/// A line that is read as the header of a table.
struct TableHeader {
  let line: TextLine
  let syntax: TableSyntax
  let titles: FieldNames
  /// The lines below this one.
  private(set) var rest: TextLines

  init?(_ line: TextLine, syntax: TableSyntax, rest: TextLines) {
    self.line = line
    self.syntax = syntax
    self.rest = rest
    guard let cells = try? syntax.cells(from: line, rest: &self.rest) else { return nil }
    titles = FieldNames(cells.map(\.cellText))
  }

  /// Whether this cannot be a header, because it has an address.
  var isRow: Bool { (titles.names + line.words.prefix(1)).contains(where: \.isHostAddress) }
  /// Whether the line is a comment in this syntax. `#,Name,IP` and `;Name;IP` are not.
  var isComment: Bool { line.isComment && (syntax.separator == nil || !["#", ""].contains(titles.names[0])) }
  /// The number of cells that are not empty.
  var width: Int { titles.names.count { !$0.isEmpty } }
  /// Whether the line has several cells, and as many as the line below it.
  var fitsNextRow: Bool { width > 1 && nextRow.count == titles.names.count }

  var nextRow: [String] {
    var rest = rest
    return rest.next().flatMap { TableHeader($0, syntax: syntax, rest: rest) }?.titles.names ?? []
  }

  /// Returns each of the first 100 lines in each syntax that it can have. With a `gap` of 1, a title is one word.
  static func candidates(in text: [UInt8], gap: Int = 2) -> some Sequence<TableHeader> {
    let lines = sequence(state: TextLines(text)) { lines in lines.next().map { (line: $0, rest: lines) } }
    return lines.prefix(100).lazy.filter { $0.line.bytes.count <= TableSyntax.rowLimit }.flatMap { line, rest in
      TableSyntax.candidates(for: line, in: text, gap: gap).compactMap { TableHeader(line, syntax: $0, rest: rest) }
    }
  }

  /// Returns the first line with one of these titles as a cell. Only if there is none, a single space separates cells.
  static func first(in text: [UInt8], with keys: Set<String>) -> TableHeader? {
    candidates(in: text).first { $0.has(keys) && !$0.isComment }
      ?? candidates(in: text, gap: 1).first { $0.has(keys) && !$0.isComment && $0.fitsNextRow }
  }

  /// Returns the first comment with one of these titles that could be a header.
  static func firstComment(in text: [UInt8], with keys: Set<String>) -> TableHeader? {
    candidates(in: text).first { $0.has(keys) && $0.fitsNextRow }
  }

  /// Returns the only column with one of these titles.
  func column(with keys: Set<String>) throws(ListMistake) -> Int {
    let columns = titles.indices(of: keys)
    if columns.count > 1 { throw question("several columns may have the hosts") }
    return columns[0]
  }

  /// Returns the mistake that the column of hosts is unknown. It shows titles, but no row, which may have secrets.
  func question(_ cause: String) -> ListMistake {
    let mayBeRow = isRow || titles.names.contains { $0.dropLast().contains(".") }
    return ListMistake(
      cause: mayBeRow ? cause : "\(cause); the titles are \(titles.summary)",
      remedy: "set path= to the title or the number of the column with the hosts", line: line.number)
  }

  private func has(_ keys: Set<String>) -> Bool {
    let hasRemark = syntax.separator == nil && [" #", " //"].contains(where: line.content.text.contains)
    return titles.keys.contains(where: keys.contains) && !isRow && !hasRemark
  }
}
