/// The title of a column in a table of hosts, and what it says about the cells.
struct ColumnTitle: Sendable {
  /// The titles of columns with the name of a machine, the best first.
  private static let nameKeys: [String] = [
    "fqdn", "hostname", "dnsname", "host", "name", "nodename", "servername", "computername", "vmname", "node", "server",
    "vm", "machine", "computer",
  ]
  private static let gossipPortKeys: [String] = ["gossipport", "serfport"]
  private static let portKeys: [String] = gossipPortKeys + ["port", "portnumber"]
  /// A known title of addresses has one of `addressWords`, and otherwise only these words and `preferredWords`.
  private static let otherWords: [String] = ["public", "external", "server", "node", "host", "v4", "v6", "4", "6"]
  private static let addressWords: [String] = ["addresses", "address", "adresse", "addr", "ips", "ip"]
  private static let preferredWords: [String] = ["private", "internal", "primary"]
  /// Parts of the titles of columns that have addresses of other devices, or only resemble addresses.
  private static let foreignParts: [String] = [
    "gateway", "router", "mask", "subnet", "broadcast", "dns", "nameserver", "proxy", "bmc", "ipmi", "drac", "version",
    "firmware",
  ]
  /// The same for words that are too short to count as a part of another one.
  private static let foreignWords: Set<String> = ["gw", "ilo", "oob", "ntp", "vip"]

  let text: String
  /// The text in lower case, without punctuation and a comment.
  let key: String

  init(_ text: String) {
    self.text = text
    key = Self.key(of: text[...])
  }

  private static func key(of text: Substring) -> String {
    let end = text.firstRange(of: " # ")?.lowerBound ?? text.endIndex
    return text[..<end].lowercased().filter { $0.isLetter || $0.isNumber }
  }

  /// Whether this is a known title of the machines' own addresses, such as `Private IPv4 addresses` or `IP/Mask`.
  var namesAddresses: Bool {
    let words = Self.addressWords + Self.preferredWords + Self.otherWords
    var rest = Self.key(of: text.prefix { $0 != "/" })[...]
    var hasAddressWord = false
    while let word = words.first(where: { rest.hasPrefix($0) }) {
      hasAddressWord = hasAddressWord || Self.addressWords.contains(word)
      rest = rest.dropFirst(word.count)
    }
    return hasAddressWord && rest.isEmpty
  }

  /// Whether the title names addresses without saying which ones, so that host names can stand in for them.
  var isGeneric: Bool { Self.addressWords.contains(key) || key == "ipaddress" }

  /// Whether the title says that these addresses are the private or main ones.
  var isPreferred: Bool { Self.preferredWords.contains { key.contains($0) } }

  /// Whether the cells are not the addresses of the machines, even if they look so.
  var isForeign: Bool {
    if namesAddresses { return false }
    return Self.foreignParts.contains { key.contains($0) }
      || text.lowercased().split { !$0.isLetter }.contains { Self.foreignWords.contains(String($0)) }
  }

  /// The rank among the titles of names, from 0 for the best; nil for any other title.
  var nameRank: Int? { Self.nameKeys.firstIndex(of: key) }

  /// The same for the titles of ports.
  var portRank: Int? { Self.portKeys.firstIndex(of: key) }

  var namesGossipPort: Bool { Self.gossipPortKeys.contains(key) }

  var isKnown: Bool { namesAddresses || nameRank != nil || portRank != nil }
}
