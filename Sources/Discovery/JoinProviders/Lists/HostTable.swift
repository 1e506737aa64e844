import JoinPrimitives

/// The columns of a table of hosts, as a spreadsheet or a command such as `kubectl get` writes it.
struct HostTable: Sendable {
  /// The names of columns with a host, the best first, in lower case and without punctuation.
  private static let hostColumns: [String] = [
    "address", "ipaddress", "ip", "privateip", "internalip", "privateipaddress", "ipv4", "addr", "host", "hostname",
  ]
  /// The names of columns with the name of a machine. Such a word may also be a host, so it needs a port beside it.
  private static let nameColumns: [String] = ["name", "hostname", "host", "node", "server"]
  /// The maximum length of a row, in bytes.
  private static let rowLimit: Int = 64 << 10

  /// The character between the cells; nil for spaces.
  let separator: Character?
  private let columnCount: Int
  private let host: Int
  private let port: Int?
  private let name: Int?

  /// Reads the first line of a table; nil if it does not name two columns or more, among them one for hosts.
  init?(header line: TextLine) {
    separator = ["\t", ";", ",", "|"].first { line.text.contains($0) }
    let cells: [String] = Self.cells(of: line, separator: separator)
    let names: [String] = cells.map { $0.lowercased().filter { $0.isLetter || $0.isNumber } }
    func column(_ candidates: [String]) -> Int? { candidates.lazy.compactMap(names.firstIndex).first }
    port = column(["port"])
    guard names.count > 1, !cells.contains(where: TextLine.isAddress),
      let host = column(Self.hostColumns + (port == nil ? [] : Self.nameColumns))
    else { return nil }
    // With single spaces, the line may be a title such as `IP address` or `Our host list`.
    let isAligned: Bool = line.content.contains("  ")
    let hasOnlyColumnNames: Bool = names.allSatisfy((Self.hostColumns + Self.nameColumns + ["port"]).contains)
    guard separator != nil || isAligned || hasOnlyColumnNames && !Self.hostColumns.contains(names.joined()) else {
      return nil
    }
    self.host = host
    name = column(Self.nameColumns.filter { $0 != names[host] })
    columnCount = names.count
  }

  /// Returns the host in a row.
  func host(in line: TextLine) -> ListedHost {
    let cells: [String] = Self.cells(of: line, separator: separator)
    func cell(_ index: Int?) -> String? { index.flatMap { cells.dropFirst($0).first } }
    var row: ListedHost = ListedHost(host: cell(host), port: cell(port), name: cell(name), line: line.number)
    // An empty cell between spaces would move the following ones into other columns.
    if cells.count <= host || separator == nil && cells.count < columnCount {
      row.mistake = ListedHost.Mistake(
        message: "the row has fewer cells than the table has columns", remedy: "complete the row, or write # before it")
    }
    return row
  }

  private static func cells(of line: TextLine, separator: Character?) -> [String] {
    guard line.text.utf8.count <= rowLimit else { return [] }
    return line.text.splitOutsideQuotes { separator == nil ? $0.isWhitespace : $0 == separator }
      .filter { separator != nil || !$0.isEmpty }.map { String($0.trimming { $0.isWhitespace || $0 == "\"" }) }
  }
}
