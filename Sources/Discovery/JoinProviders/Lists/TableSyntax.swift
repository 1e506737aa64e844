import JoinPrimitives

/// Splits the rows of a table into cells.
struct TableSyntax: Sendable {
  /// What is between the cells.
  enum Separator: Equatable {
    case character(Unicode.Scalar)
    /// Two spaces or more, so that a cell can have several words.
    case gap
    case space

    /// The first one is used if several give the same result.
    static let all: [Separator] = ["\t", ";", ",", "|", "│"].map { .character($0) } + [.gap, .space]
  }

  struct Row {
    /// The number of the first line.
    let line: Int
    /// The cells without quotes and spaces around them. A cell is nil if it is not certain where it is.
    let cells: [String?]
    var hasUnclosedQuote: Bool = false

    subscript(column: Int) -> String? { column < cells.count ? cells[column] : nil }
  }

  private typealias Scalars = ArraySlice<Unicode.Scalar>

  /// The maximum length of a row, in bytes.
  private static let rowLimit: Int = 64 << 10

  let separator: Separator
  /// The position of each title, if white space separates them.
  private var offsets: [Int] = []
  /// The position that a complete row reaches. The last title may have several words, as `READINESS GATES` has.
  private var lastOffset: Int = 0

  /// Creates the syntax of the rows below a line of titles, or of a table without one.
  init(_ separator: Separator, titles: Substring? = nil) {
    self.separator = separator
    if case .character = separator { return }
    guard let titles = titles.map({ Array($0.unicodeScalars) }) else { return }
    offsets = split(titles[...]).map(\.startIndex)
    lastOffset = TableSyntax(.gap).split(titles[...]).dropFirst().last?.startIndex ?? offsets.last ?? 0
  }

  /// Returns the row that begins with a line. If a cell in quotes has line breaks, takes the other lines from `rest`.
  func row(from line: TextLine, rest: inout TextLine.Reader) -> Row {
    guard line.whole.utf8.count <= Self.rowLimit else { return Row(line: line.number, cells: []) }
    guard case .character(let character) = separator else { return Row(line: line.number, cells: spacedCells(line)) }
    var reader = rest
    guard let cells = Self.cells(in: Array(line.whole.unicodeScalars), between: character, rest: &reader) else {
      return Row(line: line.number, cells: [], hasUnclosedQuote: true)
    }
    rest = reader
    return Row(line: line.number, cells: cells)
  }

  private static func text(_ scalars: Scalars) -> String {
    String(String.UnicodeScalarView(scalars.trimming { $0.separatesWords || $0 == "\"" }))
  }

  // MARK: - Characters between the cells

  /// Reads a record of RFC 4180; nil if a quote is not closed at the end of a cell.
  private static func cells(
    in line: [Unicode.Scalar], between separator: Unicode.Scalar, rest: inout TextLine.Reader
  ) -> [String]? {
    var row = line
    var cells: [String] = []
    var start = 0
    while start <= row.count {
      let first = row[start...].firstIndex { $0 == separator || !$0.separatesWords } ?? row.count
      var end = row[first...].firstIndex(of: separator) ?? row.count
      var content = start..<end
      if first < row.count, row[first] == "\"" || row[first] == "'" {
        let length = row.count
        let closing = closingQuote(in: &row, for: first, rest: &rest)
        let next = closing.map { row[($0 + 1)...].firstIndex(of: separator) ?? row.count }
        if let closing, let next, isBlankOrComment(row[(closing + 1)..<next]) {
          content = (first + 1)..<closing
          end = next
        } else if row[first] == "\"", closing == nil || row.count > length {
          return nil
        }
      }
      cells.append(text(row[content]))
      start = end + 1
    }
    return cells
  }

  /// Returns the index of the next quote that is not doubled. Only double quotes can enclose line breaks.
  private static func closingQuote(
    in row: inout [Unicode.Scalar], for opening: Int, rest: inout TextLine.Reader
  ) -> Int? {
    let quote = row[opening]
    var index = opening + 1
    while index < rowLimit {
      if index == row.count {
        guard quote == "\"", let line = rest.nextOfAnyKind() else { return nil }
        row.append("\n")
        row += line.unicodeScalars.prefix(rowLimit)
      } else if row[index] == quote {
        guard index + 1 < row.count, row[index + 1] == quote else { return index }
        index += 1
      }
      index += 1
    }
    return nil
  }

  private static func isBlankOrComment(_ text: Scalars) -> Bool { text.beforeRemark.allSatisfy(\.separatesWords) }

  // MARK: - White space between the cells

  private func spacedCells(_ line: TextLine) -> [String?] {
    let row = Array(line.whole.unicodeScalars)
    let parts = split(row[...])
    if offsets.isEmpty { return split(row.prefix { $0 != "#" }).map(Self.text) }
    // An empty cell, or one with spaces, moves the following ones. Then only the position helps.
    let byPosition = offsets.indices.map { cell($0, in: row) }
    let isAligned = !byPosition.contains(nil) && row.count > lastOffset
    if separator == .space, isAligned { return byPosition }
    let counted = [parts, split(row.beforeRemark)].first { $0.count == offsets.count }
    return counted?.map(Self.text) ?? byPosition
  }

  /// Returns the text below a title; nil if a word of another cell may reach into it.
  private func cell(_ index: Int, in row: [Unicode.Scalar]) -> String? {
    func isBorder(_ offset: Int) -> Bool { offset == 0 || offset >= row.count || row[offset - 1].separatesWords }
    let start = offsets[index]
    guard start < row.count else {
      // Some programs remove the spaces of empty cells at the end. But the row may also have too few spaces.
      let last = offsets.last { $0 < row.count } ?? 0
      return isBorder(last) && row[last...].split(whereSeparator: \.separatesWords).count <= 1 ? "" : nil
    }
    guard isBorder(start) else { return nil }
    let end = index + 1 < offsets.count ? min(offsets[index + 1], row.count) : row.count
    return Self.text(isBorder(end) ? row[start..<end] : row[start...].prefix { !$0.separatesWords })
  }

  private func split(_ row: Scalars) -> [Scalars] {
    if separator == .space { return row.split(whereSeparator: \.separatesWords) }
    var previous: Unicode.Scalar?
    let parts = row.split { scalar in
      defer { previous = scalar }
      return scalar == " " && previous == " "
    }
    return parts.map { $0.trimming(while: \.separatesWords) }.filter { !$0.isEmpty }
  }
}
