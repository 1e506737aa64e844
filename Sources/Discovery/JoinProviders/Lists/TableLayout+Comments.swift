import JoinPrimitives

// The difference between comments and the cells that resemble them.

extension TableLayout {
  /// Returns the layout of a file, in whose rows `//` and `/*` are text; nil if it is no table.
  /// `text` is the file without all such comments. It decides whether this is a table, so that comments never make one.
  static func find(in bytes: [UInt8], withoutComments text: String, path: String?) -> TableLayout? {
    let layout = find(in: text, path: path)
    if text.utf8.elementsEqual(bytes) || layout?.isList == true { return layout }
    if layout == nil {
      let start = Array(TextLine.Reader(text).prefix(HostsInText.titleLimit + 1))
      guard start.contains(where: HostsInText.hasAddress), !HostsInText.isList(start), !HostsInText.isHostsFile(start)
      else { return nil }
    }
    let rows = SavedText.withoutComments(bytes, isPlainText: true, onlyAtLineStart: true)
    return find(in: String(decoding: rows, as: UTF8.self), path: path).flatMap { $0.isList ? nil : $0 } ?? layout
  }

  /// Returns whether a line that looks like a comment is a row whose first cell is `#N/A` or a number such as `#1`.
  func isRow(_ comment: TextLine) -> Bool {
    guard comment.beginsWithHashValue, let row = fittingRow(from: comment), let first = row[0],
      TextLine.isHashValue(first[...]), first == "#N/A" || !hasPlainNumbers
    else { return false }
    // The words of any sentence can pass for cells between spaces.
    return syntax.separator != .space || HostsInText.hasAddress(comment.uncommented)
  }

  /// Returns the row in a single line; nil if it lacks a cell.
  func fittingRow(from line: TextLine) -> TableSyntax.Row? {
    var nothing = TextLine.Reader("")
    let row = syntax.row(from: line, rest: &nothing)
    return row.cells.count >= width && !row.cells.contains(nil) ? row : nil
  }
}

extension Collection<Unicode.Scalar> {
  /// The text before a remark, which begins with `#`, or with `//` or `/*` after white space.
  var beforeRemark: SubSequence {
    var followsSpace = false
    for position in indices {
      let scalar = self[position]
      let isSlashMark =
        scalar == "/" && followsSpace && self[position...].dropFirst().first.map { $0 == "/" || $0 == "*" } == true
      if scalar == "#" || isSlashMark { return self[..<position] }
      followsSpace = scalar.separatesWords
    }
    return self[...]
  }
}
