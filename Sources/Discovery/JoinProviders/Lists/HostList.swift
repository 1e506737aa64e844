import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import YAMLTree

/// A list of hosts from a program, a web server or a file.
///
/// In plain text, white space or commas separate the hosts, and `#` begins a comment. In JSON and YAML, a host is a
/// string, or an object with `host` or `address`, and perhaps `port` and `name`. The format of Prometheus
/// (https://prometheus.io/docs/prometheus/latest/http_sd/) is also valid.
struct HostList: Sendable {
  /// The option for the position of the hosts in JSON or YAML.
  static let path = ProviderOption<[String]>(
    OptionSpec(
      key: "path", summary: "The keys that lead to the hosts in JSON or a YAML file, for example data.nodes.address.",
      placeholder: "KEYS", expecting: "a list of keys with dots between them, such as data.nodes.address")
  ) { text in
    let keys = text.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    return keys.contains { $0.isEmpty || $0.contains(/[\[\]$]/) } ? nil : keys
  }

  /// The maximum number of hosts, including invalid ones.
  private static let hostLimit = JSONLimits.elements
  /// The number of hosts after which the lookup can end, because of its deadline or its option `max`.
  private static let pageSize = 10_000
  private static let sizeRemedy = "list only the members of one cluster"

  private let source: String
  private let provider: String
  private let path: [String]?
  private var content = Content.text("")

  private enum Content {
    case text(Substring)
    case document(JSONValue)
  }

  /// Reads a list. `source` is its name in messages, for example the path of the file. With a `path`, the list must be
  /// JSON or YAML.
  init(
    _ bytes: [UInt8], isYAML: Bool = false, source: String, path: [String]?, provider: String
  ) throws(DiscoveryError) {
    self.source = source
    self.provider = provider
    self.path = path
    // A text may begin with a byte order mark.
    let text = String(decoding: bytes, as: UTF8.self).unicodeScalars.drop { $0 == "\u{FEFF}" }
    let start = Substring(text.drop(while: \.separatesWords).prefix(100))
    // The usual cause is a failure, for example of a command in a script.
    if start.isEmpty { throw error("\(source) is empty", remedy: "write [] if there are no hosts") }
    if start.hasPrefix("<") {
      throw error("\(source) is a web page or XML", remedy: "use a list of hosts as plain text or JSON")
    }
    content = isYAML || path != nil || Self.isJSON(start) ? .document(try document(bytes)) : .text(Substring(text))
  }

  /// Reports the valid hosts, page by page. Then throws an error if a host is invalid, or if all hosts lack an address.
  func report(to report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    var hosts: any IteratorProtocol<ListedHost> =
      switch content {
      case .text(let text): HostsInText(text)
      case .document(let value): HostsInDocument(value, path: path ?? [])
      }
    var page = SeedPage(rowCount: 0, origin: source)
    var count = 0
    var hasAddress = false
    var mistake: String?
    while let host = hosts.next() {
      if page.rowCount == Self.pageSize {
        try await report(page)
        page = SeedPage(rowCount: 0, origin: source)
      }
      count += 1
      if count > Self.hostLimit {
        throw error("\(source) has more than \(Self.hostLimit) hosts", remedy: Self.sizeRemedy)
      }
      page.rowCount += 1
      do throws(HostPortError) {
        page.add(try Self.result(for: host))
        hasAddress = hasAddress || !page.seeds.isEmpty || !page.hosts.isEmpty
      } catch {
        page.skip("with an invalid address")
        let position = host.line.map { "line \($0)" } ?? "host \(count)"
        mistake = mistake ?? "\(position): \(UntrustedText.excerpt(error.description))"
      }
    }
    try await report(page)
    if let mistake { throw error("\(source), \(mistake)", remedy: "correct the host, or remove it from the list") }
    if count > 0, !hasAddress {
      let place = path.map { " at path=\(UntrustedText.excerpt($0.joined(separator: ".")))" } ?? ""
      throw error(
        "\(source) contains no address\(place)",
        remedy: "set path= to the keys that lead to the addresses, for example path=data.nodes.address")
    }
  }

  private static func result(for item: ListedHost) throws(HostPortError) -> RowResult {
    // The program jq prints `null` for a missing value.
    guard let text = item.host, !text.isEmpty, text != "null" else { return .skipped("without an address") }
    var host = try HostPort(parsing: text)
    if let port = item.port { host = HostPort(host: host.host, port: try HostPort(parsing: "host:\(port)").port) }
    switch host.host {
    case .address(let address) where address.isUnassignable: return .skipped("without an address")
    case .address(let address): return .seed(Seed(address, port: host.port, name: item.name))
    case .name: return .host(host)
    }
  }

  private func error(_ message: String, remedy: String) -> DiscoveryError {
    DiscoveryError(.badResponse, in: provider, message, remedy: remedy)
  }

  /// Returns whether a list is JSON. An address such as `[2001:db8::1]:8946` also begins with a bracket.
  private static func isJSON(_ start: Substring) -> Bool {
    start.prefixMatch(of: /\{|\[\s*[^\s0-9A-Fa-f:]/) != nil
  }

  /// Reads JSON or YAML. JSON with a syntax error is read as YAML, because that error has a position.
  private func document(_ bytes: [UInt8]) throws(DiscoveryError) -> JSONValue {
    do {
      return try JSONValue(bytes)
    } catch let limit as JSONLimitError {
      throw error("\(source) \(limit)", remedy: Self.sizeRemedy)
    } catch is CancellationError {
      throw DiscoveryError(.cancelled, in: provider, "reading \(source) was cancelled", remedy: "no action needed")
    } catch {
      return try yamlDocument(bytes)
    }
  }

  private func yamlDocument(_ bytes: [UInt8]) throws(DiscoveryError) -> JSONValue {
    do throws(YAMLError) {
      return try YAMLReader.read(bytes).map(JSONValue.init) ?? .array([])
    } catch {
      throw self.error("\(source), line \(error.position.line): \(error.message)", remedy: error.remedy)
    }
  }
}

extension JSONValue {
  fileprivate init(_ node: YAMLNode) {
    switch node.content {
    case .null: self = .null
    case .scalar(let text): self = .string(text)
    case .sequence(let items): self = .array(items.map(JSONValue.init))
    case .mapping(let fields): self = .object(fields.map { ($0.key, JSONValue($0.value)) })
    }
  }
}
