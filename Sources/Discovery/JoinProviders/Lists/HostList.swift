import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A list of hosts from a program, a web server or a file. docs/providers/file.md has its grammar.
struct HostList {
  static let path = ProviderOption<[String]>(
    "path", "The keys that lead to the hosts in JSON or YAML, a column's title or number, or a group of Ansible.",
    placeholder: "KEYS", expecting: "a list of keys with dots between them, such as data.nodes.address"
  ) { text in
    let keys = text.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    return keys.contains { $0.isEmpty || $0.contains(/[\[\]$]/) } ? nil : keys
  }

  /// The maximum number of hosts, including invalid ones.
  static let hostLimit: Int = JSONLimits.elements
  static let tooLong: ListMistake = .init(
    cause: "it has more than \(hostLimit) hosts", remedy: "list only the members of one cluster")
  static let nextPageWarning: String = "the list has more pages, which are not read; ask for all hosts at once"
  /// The number of hosts after which the lookup can end, because of its deadline or its option `max`.
  private static let pageSize: Int = 10_000

  let bytes: [UInt8]
  /// The name of the list in messages, without control characters.
  let source: String
  let provider: String
  var isYAML: Bool = false
  /// Whether nothing but the text itself shows that it is whole.
  var mayBeCutOff: Bool = false

  /// Reports the valid hosts, page by page. Then throws an error if a line is invalid, or if no host has an address.
  func report(
    _ options: ResolvedOptions, to report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let content: ListContent
    do {
      content = try ListContent(SavedText.utf8(bytes), isYAML: isYAML, options: options)
    } catch {
      throw self.error(error)
    }
    if content.hasNextPage { try await report(.partial(because: Self.nextPageWarning, warns: true)) }
    if mayBeCutOff, !content.hasClearEnd {
      let warning = "the last line may be cut off; let the server send Content-Length, or a line break at the end"
      try await report(.partial(because: warning, warns: true))
    }
    var page = SeedPage(origin: source)
    var count = 0
    var hasAddress = false
    var mistake: ListMistake?
    for host in content.hosts {
      if page.rowCount == Self.pageSize {
        try await report(page)
        page = SeedPage(origin: page.origin)
      }
      count += 1
      if count > Self.hostLimit { throw error(Self.tooLong) }
      page.rowCount += 1
      page.add((try? host.get()) ?? .skipped("with an invalid address"))
      hasAddress = hasAddress || host.isValid && !host.isMissing
      if case .failure(let failure) = host { mistake = mistake ?? failure }
    }
    if Task.isCancelled || count > 0 && !hasAddress {
      throw error(mistake ?? ListMistake(cause: "it has no address", remedy: "check the list, and path="))
    }
    try await report(page)
    if let mistake { throw error(mistake) }
  }

  private func error(_ mistake: ListMistake) -> DiscoveryError {
    if Task.isCancelled { return DiscoveryError(.cancelled, in: provider, "the lookup was cancelled", remedy: "") }
    let place = mistake.line.map { ", line \($0)" } ?? ""
    return DiscoveryError(.badResponse, in: provider, "\(source)\(place): \(mistake.cause)", remedy: mistake.remedy)
  }
}
