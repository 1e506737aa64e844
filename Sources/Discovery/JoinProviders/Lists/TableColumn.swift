import JoinDiscovery
import JoinPrimitives

/// A column in a table of hosts, with what its first cells contain.
struct TableColumn: Sendable {
  /// What people and programs write instead of a missing address, in lower case.
  private static let placeholders: Set<String> = [
    "", "-", "--", "–", "—", "n/a", "na", "none", "null", "<none>", "<pending>", "<unknown>", "{}", "[]",
  ]

  let index: Int
  let title: ColumnTitle
  /// The values of the cells; empty for a missing one.
  private let values: [String]
  /// The addresses in each cell that a machine can have.
  private let addresses: [[IPAddress]]

  init(_ index: Int, title: ColumnTitle, rows: [TableSyntax.Row]) {
    self.index = index
    self.title = title
    values = rows.map { Self.value(of: $0[index] ?? "") }
    addresses = values.map { Self.addresses(in: $0).compactMap { ListedHost(host: $0).address } }
  }

  /// The number of cells with an address.
  var addressCount: Int { addresses.count { !$0.isEmpty } }

  /// Whether this is a column of addresses, and not one of notes with an address here and there.
  var hasAddresses: Bool {
    addressCount > 0 && (title.isKnown || addressCount * 2 >= values.count { !$0.isEmpty })
  }

  /// Whether a cell has an address among its words.
  var mentionsAddress: Bool {
    values.contains { TextLine(number: 0, whole: $0[...]).firstWords.contains(where: TextLine.isAddress) }
  }

  /// Whether several rows all have the same value, as they do for a gateway or a bastion.
  var isShared: Bool { addressCount > 1 && Set(values).subtracting([""]).count == 1 }

  /// Whether the title names addresses, but all cells are host names. `DHCP` below `IP` is a remark.
  var hasNamesForAddresses: Bool {
    guard title.namesAddresses, addressCount == 0, !isEmpty else { return false }
    return values.allSatisfy { $0.isEmpty || (try? HostPort(parsing: $0)) != nil && !TextLine.isAddress($0) }
      && !(title.key.contains("ip") && values.allSatisfy(Self.isWord))
  }

  var isEmpty: Bool { values.allSatisfy(\.isEmpty) }

  /// Whether all cells are names with a domain.
  var hasDomainNames: Bool {
    let names = values.filter { !$0.isEmpty }
    return !names.isEmpty
      && names.allSatisfy { name in
        guard case .name(let name)? = (try? HostPort(parsing: name))?.host else { return false }
        return name.split(separator: ".").dropFirst().last?.allSatisfy(\.isLetter) == true
      }
  }

  /// How well a column of addresses suits as the hosts. Earlier numbers count more.
  var suitability: [Int] {
    // A name may resolve to a private address, but a plain word may also be a town.
    let mayBePrivate =
      addressCount == 0 ? !values.allSatisfy(Self.isWord) : isPrivate && (title.namesAddresses || !isShared)
    let qualities = [
      mayBePrivate, title.namesAddresses, title.isKnown, title.isGeneric, family != .v6, title.isPreferred,
    ]
    // The address of a gateway or a server is the same in many rows.
    let distinctCount = addressCount == 0 ? Set(values).subtracting([""]).count : Set(addresses.joined()).count
    return qualities.map { $0 ? 1 : 0 } + [distinctCount]
  }

  /// Returns whether this column has other addresses than the chosen one that are as good, or that fill its gaps.
  func competes(with chosen: TableColumn) -> Bool {
    let isSameKind = isPrivate == chosen.isPrivate && family == chosen.family
    return zip(addresses, chosen.addresses).contains { own, other in
      (isSameKind || other.isEmpty) && !own.allSatisfy(other.contains)
    }
  }

  /// Whether the column has no title, and only numbers that can be ports.
  var mayBeUntitledPorts: Bool {
    title.text.isEmpty && !isEmpty && values.allSatisfy { $0.isEmpty || UInt16($0) != nil }
  }

  /// Why a column of ports may have those of SSH or of a switch; nil if nothing suggests it.
  var portDoubt: String? {
    guard !title.namesGossipPort, let value = values.first(where: { !$0.isEmpty && Double($0) ?? 0 < 1024 }) else {
      return nil
    }
    return "column \(name) is read as the gossip port, but has '\(UntrustedText.excerpt(value, limit: 40))'; "
      + "set port= to the gossip port to ignore the column, or confirm it with the title 'Gossip port'"
  }

  /// The column in messages.
  var name: String { title.key.isEmpty ? "\(index + 1)" : "'\(UntrustedText.excerpt(title.text, limit: 40))'" }

  /// The option that chooses the column.
  var option: String { "path=\(title.key.isEmpty || title.key.count > 40 ? "\(index + 1)" : title.key)" }

  var isPrivate: Bool { addresses.joined().contains { $0.isPrivate || $0.isLoopback } }

  private var family: IPAddress.Family? { addresses.joined().first?.family }

  // MARK: - Cells

  /// Returns a cell without a comment and the marks of Markdown; empty if it stands for a missing value.
  static func value(of cell: String) -> String {
    let text = Substring(cell.unicodeScalars.beforeRemark)
    let value = String(Substring(text.unicodeScalars.trimming { $0.separatesWords || $0 == "`" || $0 == "*" }))
    return value.utf8.count <= 10 && placeholders.contains(value.lowercased()) ? "" : value
  }

  /// Returns whether a value may be an ordinary word rather than the name of a host.
  static func isWord(_ value: String) -> Bool { value != "localhost" && value.allSatisfy { $0.isLetter || $0 == "-" } }

  /// Returns the addresses in a value such as `10.0.0.5/24`, `{10.0.0.5, fd00::5}`, `lan=10.0.0.5` or
  /// `10.0.0.5 (eth0)`; empty if it contains anything else.
  static func addresses(in value: String) -> [String] {
    guard value.utf8.count <= 1000, value.utf8.contains(where: { $0 == 0x2E || $0 == 0x3A }) else { return [] }  // . :
    var addresses: [String] = []
    for word in TextLine(number: 0, whole: value[...]).words where !word.hasPrefix("(") {
      let text = word.split(separator: "=").last?.trimming { "{}'\"".contains($0) } ?? ""
      let spellings = [text, text.trimming { "[]'\"".contains($0) }]
      guard let address = spellings.lazy.map({ String($0) }).first(where: TextLine.isAddress) else { return [] }
      addresses.append(address)
    }
    return addresses
  }
}

/// The column of a table that has the hosts.
struct HostColumn: Sendable {
  let column: TableColumn
  /// Why this may be the wrong column; nil if nothing suggests it.
  let doubt: String?

  /// Takes the column that `path=` names by its title or number; nil if there is none.
  init?(named path: String, in columns: [TableColumn]) {
    let key = ColumnTitle(path).key
    let named = columns.first { !key.isEmpty && $0.title.key == key } ?? columns.first { $0.index + 1 == Int(path) }
    guard let named else { return nil }
    column = named
    doubt = nil
  }

  /// Chooses a column of addresses by its content, or else a column by its title; nil if none can have the hosts.
  init?(among columns: [TableColumn]) {
    let titled = columns.filter(\.title.namesAddresses)
    let names = columns.filter { $0.title.nameRank != nil }
    let candidates = columns.filter { column in
      if column.title.namesAddresses {
        return column.hasAddresses || column.title.isGeneric && column.hasNamesForAddresses
      }
      guard column.hasAddresses, !column.title.isForeign else { return false }
      // Beside `IP`, a column such as `Host` or `Node` has the machine on which a guest runs.
      if column.title.nameRank != nil { return titled.isEmpty }
      return !column.isShared || titled.isEmpty && names.isEmpty
    }
    let rival: TableColumn?
    if let best = candidates.max(by: { $0.suitability.lexicographicallyPrecedes($1.suitability) }) {
      column = best
      rival =
        candidates.first { $0.competes(with: best) }
        ?? titled.first { $0.index != best.index && ($0.hasNamesForAddresses || !best.title.namesAddresses) }
    } else if let first = titled.first {
      column = first
      rival = nil
    } else if let best = names.min(by: { $0.title.nameRank ?? 0 < $1.title.nameRank ?? 0 }) {
      column = best
      // In a list of virtual machines, `Host` is the hypervisor.
      rival = columns.first { other in
        let isOtherName = best.title.key == "host" && other.title.nameRank != nil
        return other.index != best.index
          && (isOtherName || other.mentionsAddress || other.hasDomainNames && !best.hasDomainNames)
      }
    } else {
      return nil
    }
    if let rival {
      doubt =
        "the hosts are read from column \(column.name), but column \(rival.name) may have them too; "
        + "choose one with \(column.option) or \(rival.option)"
    } else if !column.title.isKnown {
      doubt =
        "the hosts are read from column \(column.name), which has no known title; confirm it with \(column.option)"
    } else {
      doubt = nil
    }
  }
}
