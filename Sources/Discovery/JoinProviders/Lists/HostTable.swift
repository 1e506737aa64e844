import JoinPrimitives

/// Reads the hosts in a table, as a spreadsheet or a command such as `kubectl get` writes it, one at a time.
struct HostTable: IteratorProtocol, Sendable {
  /// Why the hosts or their ports may be in other columns.
  let warnings: [String]

  private let layout: TableLayout
  private let host: TableColumn
  /// Whether a word in the column of hosts may be a remark, such as `DHCP`, and not a name.
  private let expectsAddresses: Bool
  private let hasAddresses: Bool
  private let port: Int?
  private let name: Int?
  private var lines: TextLine.Reader
  /// The remaining hosts of the current row, the next one last.
  private var pending: [ListedHost] = []

  /// Finds the column of hosts, or the one that `path` names; nil if there is none.
  /// Without `readsPorts`, a column of ports is ignored.
  init?(_ layout: TableLayout, path: String?, readsPorts: Bool) {
    let columns = layout.columns(in: layout.rows(limit: HostsInText.sampleSize))
    let choice = if let path { HostColumn(named: path, in: columns) } else { HostColumn(among: columns) }
    guard let choice else { return nil }
    let others = columns.filter { $0.index != choice.column.index }
    func best(by rank: (ColumnTitle) -> Int?) -> Int? {
      others.compactMap { column in rank(column.title).map { ($0, column.index) } }.min { $0 < $1 }?.1
    }
    self.layout = layout
    let doubt =
      layout.hasIgnoredTitles && path == nil
      ? "only the first \(TableLayout.columnLimit) columns are read; confirm the hosts with \(choice.column.option)"
      : choice.doubt
    host = choice.column
    hasAddresses = choice.column.hasAddresses
    expectsAddresses =
      choice.column.title.key.contains("ip") || choice.column.hasAddresses && !choice.column.title.isKnown
    port = readsPorts ? best(by: \.portRank) : nil
    let unread =
      readsPorts && path == nil ? others.first { $0.index > choice.column.index && $0.mayBeUntitledPorts } : nil
    let portDoubt =
      port.flatMap { columns[$0].portDoubt }
      ?? unread.map {
        "the numbers in column \($0.name) are not read as ports; write a port after a colon, as in 10.0.0.5:8946, "
          + "or give the columns titles such as IP and Port"
      }
    warnings = [doubt, portDoubt].compactMap { $0 }
    name = best { $0.nameRank }
    lines = layout.lines
  }

  mutating func next() -> ListedHost? {
    while pending.isEmpty, let line = lines.next(orComment: { _ in true }) {
      if lines.isAtComment, !layout.isRow(line) {
        guard isCommentedOut(line) else { continue }
        var result = ListedHost(host: nil, line: line.number)
        result.isCommentedOut = true
        return result
      }
      let following = lines
      let row = layout.syntax.row(from: line, rest: &lines)
      // Exports that are joined together repeat the titles.
      if !host.title.key.isEmpty, row[host.index] == host.title.text { continue }
      pending = hosts(in: row).reversed()
      if lines.number > line.number, let number = enclosedRow(in: row, from: line, following: following) {
        pending[0].warning =
          "line \(number) looks like a row, but is a part of a cell in quotes that begins in line \(line.number); "
          + "if it is a row, put that cell in quotes of its own, and write \"\" for the quote in it"
      }
    }
    return pending.popLast()
  }

  /// Returns whether a comment would be a row with a host without its mark.
  private func isCommentedOut(_ comment: TextLine) -> Bool {
    guard let cell = layout.fittingRow(from: comment.uncommented)?[host.index] else { return false }
    let text = TableColumn.value(of: cell)
    if !TableColumn.addresses(in: text).isEmpty { return true }
    return !hasAddresses && ColumnTitle(text).key != host.title.key && (try? HostPort(parsing: text)) != nil
  }

  private func hosts(in row: TableSyntax.Row) -> [ListedHost] {
    func invalid(_ message: String, remedy: String) -> [ListedHost] {
      var result = ListedHost(host: nil, line: row.line)
      result.mistake = ListedHost.Mistake(message: message, remedy: remedy)
      return [result]
    }
    func value(_ index: Int?) -> String? { index.flatMap { row[$0] }.map(TableColumn.value) }
    if row.hasUnclosedQuote {
      return invalid("a quote is not closed at the end of its cell", remedy: "close it, and write \"\" inside a cell")
    }
    guard let text = value(host.index), port == nil || value(port) != nil, !isShifted(row) else {
      return invalid("the row does not fit the columns of the table", remedy: "correct the row, or write # before it")
    }
    let addresses = TableColumn.addresses(in: text)
    if expectsAddresses, !text.isEmpty, TableColumn.isWord(text) {
      var result = ListedHost(host: text, port: value(port), name: value(name), line: row.line)
      result.warning =
        "line \(row.line): '\(text.prefix(60))' is not an IP address, and is read as a host name; "
        + "if it is a remark, leave the cell empty"
      return [result]
    }
    // Each network card has a link-local address too, which only its own link can reach.
    let routable = addresses.count > 1 ? addresses.filter { IPAddress($0)?.isLinkLocal != true } : addresses
    return (routable.isEmpty ? [text] : routable).map {
      ListedHost(host: $0, port: value(port), name: value(name), line: row.line)
    }
  }

  /// Returns the number of a line in a row with line breaks that has another address in the column of hosts.
  /// Two stray quotes, such as marks for inches, enclose the rows between them.
  private func enclosedRow(in row: TableSyntax.Row, from first: TextLine, following: TextLine.Reader) -> Int? {
    guard case .character(let separator) = layout.syntax.separator else { return nil }
    let own = TableColumn.addresses(in: TableColumn.value(of: row[host.index] ?? ""))
    // A sentence has a space after its commas. A row has one only if the table is written that way.
    let isPadded = first.whole.prefix { $0 != "\"" }.contains("\(separator) ")
    var rest = following
    var next: Substring? = first.whole
    while let line = next {
      let cells = line.split(separator: Character(separator), omittingEmptySubsequences: false)
      if cells.count > max(host.index, 1), isPadded || !cells[host.index].hasPrefix(" "),
        !TableColumn.addresses(in: String(cells[host.index])).allSatisfy(own.contains)
      {
        return rest.number
      }
      next = rest.number < lines.number ? rest.nextOfAnyKind() : nil
    }
    return nil
  }

  /// Returns whether a separator without quotes may have moved the host to the right.
  private func isShifted(_ row: TableSyntax.Row) -> Bool {
    guard host.index > 0, layout.hasExtraCells(row), let cell = row[host.index]?.unicodeScalars,
      cell.beforeRemark.endIndex == cell.endIndex
    else { return false }
    let areAddresses = row.cells[host.index...].map { !TableColumn.addresses(in: $0 ?? "").isEmpty }
    return areAddresses.first == false || areAddresses.dropFirst().contains(true)
  }
}
