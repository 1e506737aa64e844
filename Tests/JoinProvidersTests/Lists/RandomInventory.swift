import JoinPrimitives

/// A random list of machines, beside the addresses of other devices, and the ways in which people save it.
struct RandomInventory {
  enum Format: CaseIterable {
    case plain, hostsFile, separated, markdown, aligned, json, yaml, ansibleINI, ansibleYAML, ansibleJSON
  }

  /// A mistake in the row of one machine.
  enum Slip: CaseIterable {
    case mistypedAddress, noBreakSpace, extraCell, lostSeparator, strayQuote, remark, wrongType
  }

  private static let knownTitles = ["IP", "ip", "Address", "IP Address", "private_ip", "INTERNAL-IP"]
  private static let unknownTitles = ["LAN", "Netz", "Server IP"]
  private static let otherTitles = ["Host", "Gateway", "BMC IP", "Management", "Public IP", "Node", "Notes", "Version"]
  private static let headings = ["Our servers", "Server IP list", "Exported 2027-01-10, 12:00", "Hosts in 10.9.0.0/24"]

  /// The true hosts.
  let addresses: [String]
  /// The options that the manual requires for this list.
  private(set) var options = ""
  /// Whether the manual promises that the list is read with these options.
  private(set) var isValid = true

  private var generator: SeededGenerator
  private let slip: Slip?
  private let slippedRow: Int
  private var titles: [String]
  private let column: Int

  init(seed: UInt64) {
    var generator = SeededGenerator(seed: seed)
    addresses = (1...Int.random(in: 2...6, using: &generator)).map { $0 == 5 ? "fd00::5" : "203.0.113.\($0)" }
    slip = Bool.random(using: &generator) ? Slip.allCases.randomElement(using: &generator) : nil
    slippedRow = Int.random(in: addresses.indices, using: &generator)
    titles = ["Name"] + Self.otherTitles.shuffled(using: &generator).prefix(Int.random(in: 0...4, using: &generator))
    titles.shuffle(using: &generator)
    column = Int.random(in: 0...titles.count, using: &generator)
    titles.insert((Self.knownTitles + Self.unknownTitles).shuffled(using: &generator)[0], at: column)
    self.generator = generator
    isValid = slip == nil
  }

  mutating func text(as format: Format) -> String {
    let lines =
      switch format {
      case .plain: headed(rows.map { slipped([$0[column]], in: $0, separator: " ") }, isAllowed: false)
      case .hostsFile: headed(rows.map { slipped([$0[column], "web"], in: $0, separator: "\t") }, isAllowed: false)
      case .separated, .markdown, .aligned: table(format)
      case .json, .yaml: document(isJSON: format == .json)
      case .ansibleINI, .ansibleYAML, .ansibleJSON: ansible(format)
      }
    return pick(["", "\u{FEFF}"]) + lines.joined(separator: pick(["\n", "\r\n"])) + pick(["", "\n", "\n\n"])
  }

  // MARK: - Rows

  private var rows: [[String]] {
    addresses.enumerated().map { row, address in
      titles.enumerated().map { index, title in
        if index == column { return row == slippedRow ? slipped(address) : address }
        return title == "Name" ? "web\(row)" : title == "Notes" ? "rack 7, top; new" : "10.9.\(index).\(row + 1)"
      }
    }
  }

  private func slipped(_ address: String) -> String {
    switch slip {
    case .mistypedAddress: "203.0.113.300"
    case .noBreakSpace: address + "\u{A0}"
    case .strayQuote: "\"" + address
    case .remark: address + " (old?)"
    default: address
    }
  }

  /// Joins some cells of a row, with the slips that concern separators.
  private func slipped(_ cells: [String], in row: [String], separator: String) -> String {
    guard row == rows[slippedRow] else { return cells.joined(separator: separator) }
    if slip == .extraCell { return (["web"] + cells).joined(separator: separator) }
    guard slip == .lostSeparator, let index = cells.firstIndex(of: row[column]) else {
      return cells.joined(separator: separator)
    }
    return cells[...index].joined(separator: separator) + "~" + cells[(index + 1)...].joined(separator: separator)
  }

  private mutating func pick<Value>(_ values: [Value]) -> Value { values.shuffled(using: &generator)[0] }

  private mutating func headed(_ lines: [String], isAllowed: Bool = true) -> [String] {
    guard pick([true, false]) else { return pick([[], ["# a comment"], [""]]) + lines }
    isValid = isValid && isAllowed
    return [pick(Self.headings)] + pick([[], [""]]) + lines
  }

  /// Sets `path=`, or leaves it out, although an unknown title needs it.
  private mutating func choosePath(among paths: [String]) {
    options = pick([""] + paths.map { "path='\($0)'" })
    if options.isEmpty, Self.unknownTitles.contains(titles[column]) {
      isValid = false
      // Without a known title, `Host` would count.
      titles = titles.map { $0 == "Host" ? "Hypervisor" : $0 }
    }
  }

  // MARK: - Formats

  private mutating func table(_ format: Format) -> [String] {
    let margin = format == .separated ? pick([0, 1]) : format == .markdown ? 1 : 0
    choosePath(among: [titles[column], "\(column + margin + 1)"])
    let separator = format == .separated ? pick([",", ";", "\t"]) : format == .markdown ? " | " : "   "
    let quotesAll = format == .separated && pick([true, false])
    var lines = ([titles] + rows).map { row in
      let cells = row.map { cell in
        if format == .aligned { return cell + String(repeating: " ", count: max(0, 18 - cell.count)) }
        return quotesAll || cell.contains(separator) ? "\"\(cell)\"" : cell
      }
      let line = slipped(cells, in: row, separator: separator)
      return format == .markdown ? "| \(line) |" : String(repeating: separator, count: margin) + line
    }
    if format == .markdown { lines.insert("|---|", at: 1) }
    if format == .separated { lines.insert(pick(["", separator + separator]), at: pick([1, 2])) }
    return headed(lines)
  }

  private func value(_ cell: String) -> String {
    slip == .wrongType && cell == rows[slippedRow][column] ? #"{"v4": "\#(cell)"}"# : "\"\(cell)\""
  }

  private mutating func document(isJSON: Bool) -> [String] {
    choosePath(among: [titles[column]])
    let objects = rows.map { row in zip(titles, row).map { "\"\($0)\": \(value($1))" } }
    guard isJSON else { return objects.flatMap { ["- \($0[0])"] + $0.dropFirst().map { "  \($0)" } } }
    return ["["] + objects.map { "{\($0.joined(separator: ", "))}," } + ["null]"]
  }

  private mutating func ansible(_ format: Format) -> [String] {
    options = "path=dkron"
    let hosts = rows.enumerated().map { (name: "web\($0)", row: $1, address: $1[column]) }
    switch format {
    case .ansibleINI:
      let lines = hosts.map { slipped(["\($0.name):22", "ansible_host=\($0.address)"], in: $0.row, separator: " ") }
      return ["[bmc]", "10.9.0.1", "[dkron]"] + lines + ["[dkron:vars]", "gateway=10.9.0.2"]
    case .ansibleYAML:
      let lines = hosts.map { "    \($0.name): {ansible_host: \(value($0.address)), ansible_port: 22}" }
      return ["bmc:", "  hosts: {10.9.0.1: ~}", "dkron:", "  hosts:"] + lines
    default:
      let variables = hosts.map { #""\#($0.name)": {"ansible_host": \#(value($0.address)), "ip": "10.9.0.2"},"# }
      let names = hosts.map { "\"\($0.name)\"" }.joined(separator: ", ")
      return [#"{"_meta": {"hostvars": {"#] + variables
        + [#""b": {}}}, "bmc": {"hosts": ["10.9.0.1"]}, "dkron": {"hosts": [\#(names)]}}"#]
    }
  }
}
