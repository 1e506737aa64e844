import JoinDiscovery
import JoinPrimitives

/// What is wrong in a list of hosts, and what to do.
struct ListMistake: Error {
  let cause: String
  var remedy: String = "correct it, or remove it from the list"
  var line: Int?
}

/// One item of a list: a seed, a host name, an item without an address, or a mistake.
typealias ListedHost = Result<RowResult, ListMistake>

extension ListedHost {
  static let missing: ListedHost = .success(.skipped("without an address"))
  /// What programs and people write in a text instead of a missing address, in lower case.
  private static let placeholders: Set<String> = ["", "-", "n/a", "none", "null", "<none>", "<pending>"]

  /// Parses a host. `port` is the value of a column or key, which replaces the host's own port.
  init(host: String, port: String? = nil, name: String? = nil, line: Int? = nil) {
    self = Result { () throws(ListMistake) in try Self.parse(host.shortened, port: port?.shortened, name: name) }
      .mapError { ListMistake(cause: $0.cause, remedy: $0.remedy, line: line) }
  }

  /// Parses a word or a cell of a text, which may be a placeholder.
  init(word: String, port: String? = nil, name: String? = nil, line: Int? = nil) {
    let isPlaceholder = Self.placeholders.contains(word.lowercased())
    self = isPlaceholder ? .missing : Self(host: word, port: port, name: name, line: line)
  }

  var isValid: Bool { if case .success = self { true } else { false } }
  var isMissing: Bool { if case .success(.skipped) = self { true } else { false } }
  var hostName: HostPort.Host? { if case .success(.host(let name)) = self { name.host } else { nil } }
  var seed: Seed? { if case .success(.seed(let seed)) = self { seed } else { nil } }

  /// The same host without a port, for formats whose ports belong to another service.
  var withoutPort: ListedHost {
    if let seed { return .success(.seed(Seed(seed.address, name: seed.name))) }
    return hostName.map { .success(.host(HostPort(host: $0, port: nil))) } ?? self
  }

  private static func parse(_ text: String, port: String?, name: String?) throws(ListMistake) -> RowResult {
    var text = text
    if text.utf8.contains(UInt8(ascii: "/")), let subnet = Subnet(text) {
      guard let address = subnet.hostAddress else { throw ListMistake(cause: "'\(text)' is a network, not a host") }
      text = "\(address)"
    }
    let parsed: HostPort
    do { parsed = try HostPort(parsing: text) } catch { throw ListMistake(cause: error.description.excerpt()) }
    let port = try gossipPort(port ?? "") ?? parsed.port
    guard case .address(let address) = parsed.host else { return .host(HostPort(host: parsed.host, port: port)) }
    if address.isUnassignable { return try missing.get() }
    if address.family == .v4, address.value >> 24 == 255 { throw ListMistake(cause: "'\(text)' is a netmask") }
    return .seed(Seed(address, port: port, name: name?.shortened))
  }

  /// A lower port is that of SSH, of a web server or of a switch. Spreadsheets write `8946.0`.
  private static func gossipPort(_ text: String) throws(ListMistake) -> UInt16? {
    if text.isEmpty { return nil }
    if let port = Double(text).flatMap(UInt16.init(exactly:)), port >= 1024 { return port }
    throw ListMistake(
      cause: "\(text.quotedExcerpt) is not a gossip port from 1024 to 65535",
      remedy: "correct it, or set port= to ignore the ports in the list")
  }
}

extension String {
  /// Whether this is an IP address, with or without a port or a prefix length.
  var isHostAddress: Bool { ListedHost(host: self).seed != nil }
  /// Whether this has no digit, dot or colon, like a title or a remark.
  var isOrdinaryWord: Bool { !contains { $0.isNumber || $0 == "." || $0 == ":" } }
  /// The first 512 bytes without white space around them. No valid host is that long.
  fileprivate var shortened: String { Self(decoding: utf8.prefix(512).trimming(while: \.isWhitespace), as: UTF8.self) }
}
