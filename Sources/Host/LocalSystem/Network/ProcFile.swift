internal import Glibc

/// Reads tables that the kernel provides under `/proc`. They can have thousands of lines, so only wanted ones become
/// text.
enum ProcFile {
  /// Returns the fields of each wanted line that has at least `count` of them.
  static func fields(of path: String, count: Int, where isWanted: (ArraySlice<UInt8>) -> Bool = { _ in true })
    -> [[Substring]]
  {
    var rows: [[Substring]] = []
    readLines(of: path) { line in
      if isWanted(line) { rows.append(fields(in: line)) }
      return true
    }
    return rows.filter { $0.count >= count }
  }

  /// Returns the fields of wanted lines that Linux lists first, so that it need not write the rest.
  ///
  /// Some more lines are read, since the short tables of a sandbox may have another order.
  static func leadingRows(of path: String, count: Int, where isWanted: ([Substring]) -> Bool) -> [[Substring]] {
    var rows: [[Substring]] = []
    var skipped: Int = 0
    readLines(of: path) { line in
      let row: [Substring] = fields(in: line)
      if row.count >= count, isWanted(row) { rows.append(row) } else { skipped += 1 }
      return skipped < 28
    }
    return rows
  }

  private static func fields(in line: ArraySlice<UInt8>) -> [Substring] {
    line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }.map { String(decoding: $0, as: UTF8.self)[...] }
  }

  /// Calls `body` for each line, until it returns false.
  private static func readLines(of path: String, _ body: (ArraySlice<UInt8>) -> Bool) {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    var rest: ArraySlice<UInt8> = []
    var chunk = [UInt8](repeating: 0, count: 4096)
    while case let length = read(descriptor, &chunk, chunk.count), length > 0 {
      rest = (Array(rest) + chunk[..<length])[...]
      while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
        guard body(rest[..<end]) else { return }
        rest = rest[(end + 1)...]
      }
    }
    if !rest.isEmpty { _ = body(rest) }
  }
}
