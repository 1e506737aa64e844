import JoinPrimitives

/// Splits the rows of a table into cells.
enum TableSyntax {
  /// Cells between separators, with the quotes of RFC 4180.
  case separated(by: UInt8)
  /// Cells between at least `gap` spaces, or at the `offsets` of the titles, which count Unicode scalars.
  case aligned(gap: Int, offsets: [Int])

  typealias Cell = ArraySlice<UInt8>

  /// The maximum length of a row with its line breaks, in bytes.
  static let rowLimit: Int = 64 << 10
  private static let strayQuote: ListMistake = .init(
    cause: "a quote is not closed, or encloses another row", remedy: #"close it, and write "" for a quote in a cell"#)

  /// Returns each syntax that a header can have. Dashes below its titles, as PowerShell prints them, show the columns.
  static func candidates(for header: TextLine, in text: [UInt8], gap: Int) -> [TableSyntax] {
    let separated = [UInt8.tab, .semicolon, .comma, .bar].filter(header.bytes.contains).map(Self.separated)
    guard separated.isEmpty else { return separated }
    let below = text[header.bytes.endIndex...].drop(while: \.isLineBreak).prefix(rowLimit).prefix { !$0.isLineBreak }
    let isUnderlined = below.allSatisfy("- ".utf8.contains) && split(below, gap: 1).count > 1
    let gap = header.hasColumns || isUnderlined ? 2 : gap
    let ruler = isUnderlined ? below : header.bytes
    let starts = Set(split(ruler, gap: isUnderlined ? 1 : gap).map(\.startIndex))
    let offsets = ruler.scalarIndices.enumerated().filter { starts.contains($0.element) }.map(\.offset)
    return [.aligned(gap: gap, offsets: offsets)]
  }

  var separator: UInt8? { if case .separated(let separator) = self { separator } else { nil } }

  /// Returns the cells of the row that begins with a line. If a cell has line breaks, `rest` continues after the row.
  func cells(from line: TextLine, rest: inout TextLines) throws(ListMistake) -> [Cell] {
    if line.bytes.count > Self.rowLimit { throw ListMistake(cause: "the row is longer than 64 KiB") }
    switch self {
    case .separated(let separator):
      let cells = try Self.record(in: rest.text[line.bytes.startIndex...].prefix(Self.rowLimit), separator: separator)
      rest.skip(to: cells.last?.endIndex ?? 0)
      return cells
    case .aligned(let gap, let offsets):
      let counted = Self.split(line.bytes, gap: gap)
      let placed = Self.split(line.bytes, at: offsets)
      // Only the positions show which cells are empty.
      if counted.count < offsets.count, let placed { return placed }
      let isShifted = placed?.count == offsets.count && placed?.contains { $0.allSatisfy(\.isWhitespace) } == true
      if counted.count < offsets.count || isShifted { throw ListMistake(cause: "the row is not aligned") }
      return counted
    }
  }

  private static func record(in text: Cell, separator: UInt8) throws(ListMistake) -> [Cell] {
    var cells: [Cell] = []
    var rest = text
    while true {
      var tail = rest.drop { $0 == .space }
      while tail.first == .quote {
        guard let closing = tail.dropFirst().firstIndex(of: .quote) else { throw strayQuote }
        tail = text[(closing + 1)...]
      }
      let end = tail.firstIndex { $0 == separator || $0.isLineBreak } ?? text.endIndex
      if enclosesRow(rest[..<end], separator: separator) { throw strayQuote }
      cells.append(rest[..<end])
      guard text[end...].first == separator else { return cells }
      rest = text[(end + 1)...]
    }
  }

  /// Returns whether a cell with line breaks goes on after its quotes, or has the cells of a row with an address.
  private static func enclosesRow(_ cell: Cell, separator: UInt8) -> Bool {
    guard cell.contains(where: \.isLineBreak), cell.contains(separator) else { return false }
    let parts = cell.split { $0 == separator || $0.isLineBreak }
    // A sentence has spaces after its commas. A row has them only if this cell has one too.
    let hasRow = parts.contains { ($0.first != .space || cell.first == .space) && $0.cellText.isHostAddress }
    return hasRow || cell.last { $0 != .space } != .quote
  }

  private static func split(_ line: Cell, gap: Int) -> [Cell] {
    let starts = line.indices.filter { index in
      line[index] != .space && (max(line.startIndex, index - gap)..<index).allSatisfy { line[$0] == .space }
    }
    return zip(starts, starts.dropFirst() + [line.endIndex]).map { line[$0..<$1] }
  }

  /// Returns the text below each title that the line reaches; nil if a word crosses the start of a title.
  private static func split(_ line: Cell, at offsets: [Int]) -> [Cell]? {
    let scalars = line.scalarIndices + [line.endIndex]
    let starts = offsets.compactMap(scalars.element)
    guard starts.allSatisfy({ $0 == line.startIndex || line[$0 - 1] == .space }) else { return nil }
    return zip(starts, starts.dropFirst() + [line.endIndex]).map { line[$0..<$1] }
  }
}

extension TableSyntax.Cell {
  /// The text of a cell without spaces, quotes, PowerShell's braces and the marks of Markdown around it.
  var cellText: String { trimming { $0.isWhitespace || "\"{}`*".utf8.contains($0) }.text }
  fileprivate var scalarIndices: [Int] { indices.filter { !UTF8.isContinuation(self[$0]) } }
}
