import JoinPrimitives

/// A table of hosts, as a spreadsheet, a Markdown page or a command such as `kubectl get` has it.
struct HostTable {
  private let header: TableHeader
  private let column: Int
  /// Whether the table has no titles, so that `header` is its first row.
  private var startsWithRow: Bool = false

  /// Finds the table with the column that `path` names, or else with a known title; nil if there is none.
  static func find(in text: [UInt8], path: String?) throws(ListMistake) -> HostTable? {
    if let number = path.flatMap({ Int($0) }), number > 0 { return find(in: text, column: number - 1) }
    let keys = path.map { [$0.comparableName] } ?? FieldNames.addressKeys
    var header = TableHeader.first(in: text, with: keys)
    if path != nil { header = header ?? TableHeader.firstComment(in: text, with: keys) }
    if let header { return HostTable(header: header, column: try header.column(with: keys)) }
    guard path == nil, let header = TableHeader.first(in: text, with: ["host"]) else { return nil }
    guard header.titles.keys.allSatisfy((["host", "name", ""] + FieldNames.portKeys).contains) else {
      throw header.question("no column has a title such as IP, and Host may be the hypervisor")
    }
    return HostTable(header: header, column: try header.column(with: ["host"]))
  }

  /// Without a known title, the first line is the header only if it has an ordinary word above an address.
  private static func find(in text: [UInt8], column: Int) -> HostTable? {
    if let header = TableHeader.first(in: text, with: FieldNames.addressKeys.union(["host", "hostname", "name"])) {
      return column < header.titles.names.count ? HostTable(header: header, column: column) : nil
    }
    let lines = [2, 1].lazy.flatMap { TableHeader.candidates(in: text, gap: $0) }.filter { !$0.isComment }
    guard let first = lines.first(where: { $0.width > 1 && column < $0.titles.names.count }) else { return nil }
    let isTitle = first.titles.names[column].isOrdinaryWord && first.nextRow.element(at: column)?.isHostAddress == true
    return HostTable(header: first, column: column, startsWithRow: first.isRow || !isTitle)
  }

  /// Returns the hosts of all rows. Without `readsPorts`, a column of ports is ignored.
  func hosts(readsPorts: Bool) -> some Sequence<ListedHost> {
    let portColumn = readsPorts ? header.titles.port : nil
    let nameColumn = header.titles.name
    let rows = sequence(state: TextLines(header.rest.text)) { lines -> [ListedHost]? in
      guard let line = lines.next() else { return nil }
      do throws(ListMistake) {
        guard let cells = try cells(from: line, rest: &lines) else { return [] }
        let port = portColumn.flatMap(cells.element)?.value
        let name = nameColumn.flatMap(cells.element)?.cellText
        let words = try hosts(in: cells[column].value)
        return words.map { ListedHost(word: $0, port: port, name: name, line: line.number) }
      } catch {
        return [.failure(ListMistake(cause: error.cause, remedy: error.remedy, line: line.number))]
      }
    }
    return rows.joined()
  }

  /// Returns the cells of a row; nil for a title, the header or a comment.
  private func cells(from line: TextLine, rest: inout TextLines) throws(ListMistake) -> [TableSyntax.Cell]? {
    if line.number <= header.line.number, !startsWithRow {
      guard let title = TableHeader(line, syntax: header.syntax, rest: rest) else { return nil }
      rest = title.rest
      guard title.isRow, !title.isComment else { return nil }
      throw ListMistake(cause: "an address is above the header", remedy: "move the row down, or write # before it")
    }
    if line.isComment, line.content.first != header.syntax.separator {
      let first = line.words.first ?? ""
      guard first == "#N/A" || first == "#REF!" || UInt(first.dropFirst()) != nil else { return nil }
      throw ListMistake(cause: "'\(first)' may be a cell or a comment", remedy: "put it in quotes, or a space after #")
    }
    let cells = try header.syntax.cells(from: line, rest: &rest)
    let width = header.titles.names.count
    if cells.count == width { return cells }
    let hasAddress = cells.element(at: column)?.cellText.isEmpty == false
    // Text below an empty title shows that the missing cells are before the address.
    let isShifted = zip(header.titles.names.prefix(column), cells).contains { $0.isEmpty && !$1.cellText.isEmpty }
    if cells.count < width && hasAddress && !isShifted { return cells }
    throw ListMistake(cause: "the table has \(width) columns, but the row has \(cells.count)")
  }

  /// Returns the host in a cell, or its addresses without the link-local ones.
  private func hosts(in cell: String) throws(ListMistake) -> [String] {
    // Exports that are joined together repeat the header.
    if cell == header.titles.names[column], !cell.isEmpty, !startsWithRow { return [] }
    let words = TextLine(number: 0, bytes: ArraySlice(cell.utf8)).words
    if words.count > 1, words.allSatisfy(\.isHostAddress) { return words.filter { IPAddress($0)?.isLinkLocal != true } }
    let isRemark = cell.isOrdinaryWord && cell != "localhost" && ListedHost(word: cell).hostName != nil
    guard isRemark, header.titles.keys[column].contains("ip") else { return [cell] }
    throw ListMistake(cause: "\(cell.quotedExcerpt) is not an IP address", remedy: "leave it out, or add its domain")
  }
}

extension TableSyntax.Cell {
  /// The text of a cell before a comment.
  fileprivate var value: String {
    first == .hash ? cellText : SavedText.withoutComments(Array(self), isPlainText: true)[...].cellText
  }
}
