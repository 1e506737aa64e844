internal import Glibc
package import JoinPrimitives

/// Resolves names with `getaddrinfo`, like other programs on this machine.
///
/// `getaddrinfo` blocks and cannot be cancelled. A lookup that exceeds its deadline continues in the background, and
/// later callers with the same query wait for it. Lookups for IPv4, for IPv6 and for both families have separate
/// threads, since some name servers never answer queries for one of the families. A lookup for both families also
/// finds a name with many addresses if TCP to the name servers is blocked.
package final class SystemResolver: NameResolver {
  /// The addresses of a name, or the reason why they are unknown.
  typealias Answer = Result<[IPAddress], NameResolutionError.Reason>
  /// A blocking function that looks up a name. Without a family, it returns IPv4 and IPv6 addresses.
  typealias Lookup = @Sendable (String, IPAddress.Family?) -> Answer
  typealias Threads = [IPAddress.Family?: ResolverThreads]

  /// The maximum number of threads for each kind of lookup: the share, and those that `LookupQueue` keeps free.
  static var threadCount: Int { max(3, Share.resolverCalls.limit * 5 / 4) }

  /// The threads that call `getaddrinfo`. All resolvers use them, since the share is that of the whole process.
  private static let systemThreads: Threads = makeThreads(count: threadCount, lookup: getAddresses)

  private let clock: any Clock<Duration>
  private let fallback: LongAnswerFallback?
  private let threads: Threads

  /// Creates a resolver that uses `getaddrinfo`.
  package convenience init() {
    let dns = DNSStubResolver(files: LocalFileSystem(), isFallback: true)
    self.init(clock: ContinuousClock(), dns: dns, threads: Self.systemThreads)
  }

  /// Creates a resolver. `dns` gets the long answers that the lookups of the threads miss.
  init(clock: any Clock<Duration>, dns: DNSStubResolver?, threads: Threads) {
    self.clock = clock
    fallback = dns.map { LongAnswerFallback(dns: $0, clock: clock) }
    self.threads = threads
  }

  /// Returns up to `count` threads for each of the three kinds of lookup.
  static func makeThreads(count: Int, lookup: @escaping Lookup) -> Threads {
    [nil, .v4, .v6].reduce(into: [:]) { all, family in
      all[family] = ResolverThreads(count: count) { lookup($0, family) }
    }
  }

  /// Returns the addresses of a name without duplicates, alternating between IPv4 and IPv6.
  package func addresses(
    of name: String, family: IPAddress.Family?, timeout: Duration
  ) async throws(NameResolutionError) -> [IPAddress] {
    var outcome: LongAnswerFallback.Outcome?
    do {
      @Sendable func system() async -> Answer { await threads[family]?.answer(for: name) ?? .failure(.notFound) }
      outcome = try await withTimeLimit(timeout, clock: clock) {
        guard family == nil, let fallback = self.fallback, let name = DNSName(name) else {
          return LongAnswerFallback.Outcome(answer: await system())
        }
        return await fallback.addresses(of: name, timeout: timeout, system: system)
      }
      return Self.interleaved(try (outcome?.answer ?? .failure(.timedOut)).get())
    } catch {
      var failure = await failure(of: name, reason: error as? NameResolutionError.Reason ?? .cancelled)
      failure.isKnownToServers = outcome?.isKnownToServers == true
      throw failure
    }
  }

  /// Returns the error with the name servers of this machine, unless the cause lies elsewhere.
  private func failure(of name: String, reason: NameResolutionError.Reason) async -> NameResolutionError {
    if case .shortage(let shortage) = reason {
      shortage.note()
      return NameResolutionError(name: name, reason: reason)
    }
    let configuration = reason == .cancelled ? nil : try? await fallback?.dns.systemConfiguration()
    return NameResolutionError(name: name, reason: reason, configuration: configuration)
  }

  /// Removes duplicates, and alternates between the families. The family of the first address stays first.
  private static func interleaved(_ addresses: [IPAddress]) -> [IPAddress] {
    var seen: Set<IPAddress> = []
    let unique = addresses.filter { seen.insert($0).inserted }
    let preferred = unique.filter { $0.family == unique.first?.family }
    let others = unique.filter { $0.family != unique.first?.family }
    var result: [IPAddress] = []
    for index in 0..<max(preferred.count, others.count) {
      if index < preferred.count { result.append(preferred[index]) }
      if index < others.count { result.append(others[index]) }
    }
    return result
  }

  /// Calls `getaddrinfo`.
  @Sendable static func getAddresses(of name: String, family: IPAddress.Family?) -> Answer {
    if name.hasSuffix(".") {
      // The C library does not find such a name in the file, and without the dot it would use the search domains.
      let listed: [IPAddress] = HostsFile.read().addresses(of: name).filter { $0.family == family ?? $0.family }
      if !listed.isEmpty { return .success(listed) }
    }
    var hints = addrinfo()
    hints.ai_family =
      switch family {
      case .v4: AF_INET
      case .v6: AF_INET6
      case nil: AF_UNSPEC
      }
    // Without a socket type, the result would contain each address once per type.
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    errno = 0
    let code = getaddrinfo(name, nil, &hints, &list)
    defer { if let list { freeaddrinfo(list) } }
    // Without a descriptor, the C library may claim that the name does not exist.
    if code != 0, Shortage(errno: errno) == .descriptors { return .failure(.shortage(.descriptors)) }
    // `EAI_NODATA`, which Swift does not import, means that the name has DNS records, but no address.
    let noData: Int32 = -5
    switch code {
    case 0: break
    case EAI_NONAME, noData: return .failure(.notFound)
    case EAI_AGAIN: return .failure(.serverFailure)
    default: return .failure(.failed(String(cString: gai_strerror(code))))
    }
    guard let first = list else { return .failure(.notFound) }
    let entries = sequence(first: first) { $0.pointee.ai_next }
    let addresses: [IPAddress] = entries.compactMap { $0.pointee.ai_addr }.compactMap { IPAddress($0) }
    return addresses.isEmpty ? .failure(.notFound) : .success(addresses)
  }
}
