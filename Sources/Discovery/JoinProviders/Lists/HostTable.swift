import JoinPrimitives

/// The columns of a table of hosts, as a spreadsheet or a command such as `kubectl get` writes it.
struct HostTable: Sendable {
  /// What is between the cells.
  private enum Separator: Equatable {
    case character(Character)
    /// Two spaces or more, so that a cell can have several words.
    case gap
    case space
  }

  /// The names of columns with a host, the best first, in lower case and without punctuation.
  private static let hostColumns: [String] = [
    "address", "ipaddress", "ip", "privateip", "internalip", "privateipaddress", "privateipv4", "ipv4address", "ipv4",
    "addr", "ipv6address", "ipv6", "publicip", "publicipv4", "externalip", "host", "hostname",
  ]
  /// The names of columns with the name of a machine, which is its host if there is no other.
  private static let nameColumns: [String] = ["name", "hostname", "host", "nodename", "servername", "node", "server"]
  private static let portColumns: [String] = ["gossipport", "serfport", "port", "portnumber"]
  /// The maximum length of a row, in bytes.
  private static let rowLimit: Int = 64 << 10

  private let separator: Separator
  /// The position of each column in the header, in characters.
  private let offsets: [Int]
  private let host: Int
  private let port: Int?
  private let name: Int?

  var hasSemicolons: Bool { separator == .character(";") }

  /// Reads the first line of a table; nil if it does not name two columns or more, among them one for hosts.
  init?(header line: TextLine, hasRows: Bool) {
    guard line.whole.utf8.count <= 4096 else { return nil }
    let character: Character? = ["\t", ";", ",", "|"].first { line.content.contains($0) }
    let separators: [Separator] = character.map { [.character($0)] } ?? [.gap, .space]
    guard let table = separators.lazy.compactMap({ Self(header: line, separator: $0, hasRows: hasRows) }).first else {
      return nil
    }
    self = table
  }

  private init?(header line: TextLine, separator: Separator, hasRows: Bool) {
    let cells: [Substring] = Self.cells(of: line.whole.prefix { $0 != "#" }, separator: separator)
    let names: [String] = cells.map { $0.lowercased().filter { $0.isLetter || $0.isNumber } }
    func column(_ candidates: [String]) -> Int? { candidates.lazy.compactMap(names.firstIndex).first }
    let knownCount: Int = names.count(where: (Self.hostColumns + Self.nameColumns + Self.portColumns).contains)
    guard names.count > 1, !cells.contains(where: { TextLine.isAddress(String($0)) }),
      let host = column(Self.hostColumns + Self.nameColumns)
    else { return nil }
    // A line such as `server,agent` or `host, node2` is a list, and `IP address` or `Our host list` is a title.
    let mayBeList: Bool = knownCount == 1 && (!hasRows || ["node", "server"].contains(cells[host]))
    let mayBeTitle: Bool =
      separator == .space && !line.content.contains("  ")
      && (knownCount < names.count || Self.hostColumns.contains(names.joined()))
    if mayBeList || mayBeTitle { return nil }
    self.separator = separator
    self.host = host
    port = column(Self.portColumns)
    name = column(Self.nameColumns.filter { $0 != names[host] })
    offsets = cells.map { line.whole.distance(from: line.whole.startIndex, to: $0.startIndex) }
  }

  /// Returns the host in a row.
  func host(in line: TextLine) -> ListedHost {
    let row: Substring = line.whole.utf8.count <= Self.rowLimit ? line.whole : ""
    let cells: [Substring] = Self.cells(of: row, separator: separator)
    var isComplete: Bool = true
    func cell(_ index: Int) -> String? {
      let cell: Substring? =
        if case .character = separator {
          cells.dropFirst(index).first
        } else {
          // An empty cell, or one with spaces, moves the following ones. Then only the position helps.
          cells.count == offsets.count ? cells[index] : Self.word(at: offsets[index], in: row)
        }
      if cell == nil, index != name { isComplete = false }
      return cell.map { $0 == "<none>" ? "" : String($0.prefix { $0 != "#" }) }
    }
    var result = ListedHost(
      host: cell(host), port: port.flatMap(cell), name: name.flatMap(cell), line: line.number)
    if !isComplete {
      result.mistake = ListedHost.Mistake(
        message: "the row does not fit the columns of the table", remedy: "correct the row, or write # before it")
    }
    return result
  }

  /// Returns the word that begins at a position: empty among spaces, and nil within a word or after the end.
  private static func word(at offset: Int, in row: Substring) -> Substring? {
    guard row.count > offset, offset == 0 || row.dropFirst(offset - 1).first?.isWhitespace == true else { return nil }
    return row.dropFirst(offset).prefix { !$0.isWhitespace }
  }

  private static func cells(of row: Substring, separator: Separator) -> [Substring] {
    let parts: [Substring] =
      switch separator {
      case .character(let character): row.splitOutsideQuotes { $0 == character }
      case .gap: splitAtGaps(row)
      case .space: row.split(whereSeparator: \.separatesWords)
      }
    let cells: [Substring] = parts.map { $0.trimming { $0.separatesWords || $0 == "\"" } }
    return separator == .gap ? cells.filter { !$0.isEmpty } : cells
  }

  /// Splits a row at each space that follows another one. A search for two spaces takes several times as long.
  private static func splitAtGaps(_ row: Substring) -> [Substring] {
    var previous: Character?
    return row.split { character in
      defer { previous = character }
      return character == " " && previous == " "
    }
  }
}
