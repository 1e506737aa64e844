import JoinDiscovery

/// A table with aligned columns, for a terminal. The first row is the header.
struct TextTable {
  private let rows: [[String]]
  private let widths: [Int]

  /// Creates a table. Cells may come from the network, so control characters are removed.
  init(_ rows: [[String]]) {
    let rows = rows.map(Self.cleaned)
    self.rows = rows
    widths = rows[0].indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
  }

  /// All rows as lines.
  var text: String { rows.map(aligned).joined() }

  /// Returns another row as a line with the same columns.
  func line(_ row: [String]) -> String { aligned(Self.cleaned(row)) }

  private static func cleaned(_ row: [String]) -> [String] { row.map { UntrustedText.excerpt($0, limit: 500) } }

  /// Returns a row as a line without spaces at its end.
  private func aligned(_ row: [String]) -> String {
    let cells = zip(row, widths).map { cell, width in
      cell + String(repeating: " ", count: max(0, width - cell.count))
    }
    let line = cells.joined(separator: "  ")
    return line[...(line.lastIndex { $0 != " " } ?? line.startIndex)] + "\n"
  }
}
