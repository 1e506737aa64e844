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
