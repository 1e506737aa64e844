package import JoinPrimitives
internal import NIOCore

/// Sends queries to the name servers of this machine over UDP, and over TCP if a response is too long.
package struct DNSStubResolver: DNSClient {
  /// Each query needs a socket.
  private static let turns = Turns(.queries, of: "DNS queries")
  /// Queries that may be needless must not delay the others.
  private static let fallbackTurns = Turns(.fallbackQueries, of: "DNS queries")
  private static let environment: Environment = .process

  let turns: Turns
  private let files: any FileSystem

  /// Creates a resolver. It reads `/etc/resolv.conf` for each query, so that changes apply at once.
  package init(files: any FileSystem, isFallback: Bool = false) {
    turns = isFallback ? Self.fallbackTurns : Self.turns
    self.files = files
  }

  /// Returns the records in the response of the first name server that answers. If that response is truncated and
  /// TCP fails, returns the records that have arrived, and warns through `PartialResults`.
  package func records(
    for question: DNSQuestion, from server: HostPort?, timeout: Duration
  ) async throws(NameResolutionError) -> [DNSRecord] {
    let answer: DNSAnswer = try await answer(to: question, from: server, timeout: timeout)
    await answer.warnIfTruncated()
    if answer.records.isEmpty { throw NameResolutionError(name: "\(question.name)", reason: DNSAnswer.emptyFailure) }
    return answer.records
  }

  /// Returns the answer for the first name that exists in the search domains.
  func answer(
    to question: DNSQuestion, from server: HostPort?, timeout: Duration
  ) async throws(NameResolutionError) -> DNSAnswer {
    var asked: ResolverConfiguration?
    do throws(NameResolutionError.Reason) {
      guard let turn = await turns.take() else { throw .cancelled }
      defer { withExtendedLifetime(turn) {} }
      let deadline = NIODeadline.now() + TimeAmount(timeout)
      let configuration =
        if let server { ResolverConfiguration(server: server) } else { try await systemConfiguration() }
      asked = configuration
      var failure = NameResolutionError.Reason.notFound
      for name in configuration.candidates(for: question.name) {
        do throws(NameResolutionError.Reason) {
          return try await answer(to: DNSQuestion(name, question.type), using: configuration, until: deadline)
        } catch {
          if error == .notFound { continue }
          // The name servers may fail for one domain only.
          guard error.isFailure else { throw error }
          failure = error
        }
      }
      throw failure
    } catch {
      throw NameResolutionError(name: "\(question.name)", reason: error, configuration: asked)
    }
  }

  /// Asks the name servers in turn until one answers with records, or else returns a truncated answer without any.
  private func answer(
    to question: DNSQuestion, using configuration: ResolverConfiguration, until deadline: NIODeadline
  ) async throws(NameResolutionError.Reason) -> DNSAnswer {
    var failures: [HostPort: NameResolutionError.Reason] = [:]
    var emptyAnswer: DNSAnswer?
    for attempt in 1...configuration.attempts {
      for server in configuration.servers where NIODeadline.now() < deadline {
        let exchange = DNSExchange(
          question, server: server, deadline: min(deadline, .now() + TimeAmount(configuration.timeout)),
          // Some old servers and firewalls accept only queries without EDNS.
          usesEDNS: attempt == 1)
        do throws(NameResolutionError.Reason) {
          let answer: DNSAnswer = try await exchange.answer()
          if !answer.records.isEmpty { return answer }
          emptyAnswer = answer
        } catch {
          if error == .notFound || error == .cancelled { throw error }
          if error.isFailure { failures[server] = error }
        }
      }
      if let emptyAnswer { return emptyAnswer }
    }
    guard let failure = failures.values.first else { throw .timedOut }
    if configuration.servers.count == 1 { throw failure }
    let causes = configuration.servers.map { server in
      NameResolutionError(name: "", reason: failures[server] ?? .timedOut, configuration: .init(server: server)).cause
    }
    throw .failed(causes.joined(separator: ", and "))
  }

  /// Returns the name servers and search domains of this machine.
  func systemConfiguration() async throws(NameResolutionError.Reason) -> ResolverConfiguration {
    do throws(FileError) {
      return try await BlockingExecutor.run { () throws(FileError) in
        try ResolverConfiguration(readingFrom: TimedFileSystem(files), environment: Self.environment)
      }
    } catch {
      throw Task.isCancelled ? .cancelled : .failed("\(error)")
    }
  }
}
