internal import JoinPrimitives

/// Asks the name servers directly for a name with so many addresses that `getaddrinfo` needs TCP, which may be blocked.
///
/// `getaddrinfo` uses no EDNS by default, and drops a truncated answer. Depending on how TCP fails, it then reports a
/// temporary failure, reports that the name does not exist, or blocks for minutes.
struct LongAnswerFallback: Sendable {
  private enum Event: Sendable {
    case system(SystemResolver.Answer)
    case delayEnded, recheckEnded
    /// The long answers of the name servers; empty if there are none.
    case direct([DNSAnswer])
    /// The name servers have addresses in an answer that `getaddrinfo` could have used.
    case shortAnswer
    /// How the name servers have failed.
    case directFailure(NameResolutionError.Reason)
  }

  struct Outcome: Sendable {
    let answer: SystemResolver.Answer
    /// Whether the name servers have an address that the system has not returned.
    var isKnownToServers: Bool = false
  }

  /// How long `getaddrinfo` may take before the name servers are also asked directly.
  private static let delay: Duration = .seconds(1)
  /// How long the direct queries may go on after the name was not found. That result is usually right.
  private static let recheckTimeout: Duration = .seconds(2)

  let dns: DNSStubResolver
  let clock: any Clock<Duration>

  /// Returns the answer of `system`, unless that fails or is slow, and the name servers have a long answer. Short
  /// answers never count, because the machine may be set up to prefer other sources of names. If the name servers
  /// fail, the direct queries tell how, which the system does not.
  func addresses(
    of name: DNSName, timeout: Duration, system: @escaping @Sendable () async -> SystemResolver.Answer
  ) async -> Outcome {
    await withTaskGroup(of: Event.self) { group in
      defer { group.cancelAll() }
      group.addTask { .system(await system()) }
      group.addTask {
        try? await clock.sleep(for: Self.delay)
        return .delayEnded
      }
      var failure: NameResolutionError.Reason?
      var directFailure: NameResolutionError.Reason?
      var isKnownToServers = false
      var (hasAsked, hasEnded) = (false, false)
      for await event in group {
        switch event {
        case .system(.success(let addresses)): return Outcome(answer: .success(addresses))
        case .system(.failure(let reason)):
          failure = reason
          guard reason == .notFound else { break }
          group.addTask {
            try? await clock.sleep(for: Self.recheckTimeout)
            return .recheckEnded
          }
        case .delayEnded: break
        case .recheckEnded: hasEnded = true
        case .shortAnswer:
          isKnownToServers = true
          hasEnded = true
        case .directFailure(let reason):
          directFailure = reason
          hasEnded = true
        case .direct(let answers) where answers.isEmpty: hasEnded = true
        case .direct(let answers):
          for answer in answers { await answer.warnIfTruncated() }
          let addresses: [IPAddress] = answers.flatMap(\.addresses)
          return Outcome(answer: addresses.isEmpty ? .failure(DNSAnswer.emptyFailure) : .success(addresses))
        }
        if Task.isCancelled || failure != nil && hasEnded { break }
        if hasAsked { continue }
        hasAsked = true
        // What these queries lack is not the cause of the system's answer.
        group.addTask {
          await ShortageObserver.$current.withValue(nil) { await askDirectly(for: name, timeout: timeout) }
        }
      }
      if failure == .serverFailure, let directFailure { failure = directFailure }
      return Outcome(answer: .failure(failure ?? .cancelled), isKnownToServers: isKnownToServers)
    }
  }

  /// Returns the answers for both address families if one of them is long, and otherwise none, or the failure.
  private func askDirectly(for name: DNSName, timeout: Duration) async -> Event {
    async let v4 = answer(to: DNSQuestion(name, .a), timeout: timeout)
    async let v6 = answer(to: DNSQuestion(name, .aaaa), timeout: timeout)
    let results = await [v4, v6]
    let answers = results.compactMap { try? $0.get() }
    // An answer from another search domain may belong to another cluster.
    if let longName = answers.first(where: \.isLong)?.name { return .direct(answers.filter { $0.name == longName }) }
    for case .failure(let error) in results where error.configuration != nil {
      if error.reason.isFailure { return .directFailure(error.reason) }
      guard error.reason == .timedOut, let servers = error.configuration?.namedServers else { continue }
      // The reason `timedOut` would mean that the caller's time is over, after which a request is repeated.
      return .directFailure(.failed("\(servers) did not answer in time"))
    }
    return answers.contains { !$0.addresses.isEmpty } ? .shortAnswer : .direct([])
  }

  private func answer(to question: DNSQuestion, timeout: Duration) async -> Result<DNSAnswer, NameResolutionError> {
    do {
      return .success(try await dns.answer(to: question, from: nil, timeout: timeout))
    } catch {
      return .failure(error)
    }
  }
}
