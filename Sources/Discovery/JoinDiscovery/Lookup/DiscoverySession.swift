import JoinPrimitives
package import LocalSystem
import Logging

/// Finds the addresses for entries of `retry-join`: hosts, cloud queries and address templates.
///
/// A session caches the tokens of its providers. Create one for each agent, and a new one after each reload of the
/// configuration.
package struct DiscoverySession: Sendable {
  /// How long the lookup of a host or template may take.
  static let hostTimeout = Duration.seconds(60)

  /// The providers for cloud queries.
  package let registry: ProviderRegistry
  private(set) var context: DiscoveryContext
  let expandTemplate: @Sendable (String) throws -> String

  /// Creates a session. `expandTemplate` turns an address template into hosts, separated by spaces or commas.
  package init(
    registry: ProviderRegistry, context: DiscoveryContext,
    expandTemplate: @escaping @Sendable (String) throws -> String
  ) {
    self.registry = registry
    self.context = context
    self.expandTemplate = expandTemplate
  }

  /// The variables to which entries refer.
  package var environment: Environment { context.environment }

  /// Returns this session for a node with a join port. Both share their tokens.
  package func with(joinPort: @escaping @Sendable () async -> UInt16?) -> DiscoverySession {
    var session: DiscoverySession = self
    session.context.joinPort = joinPort
    return session
  }

  /// Looks up an entry. Calls `report` for each page of results, without seeds that earlier pages contained.
  ///
  /// `timeout` replaces the entry's own deadline: for a cloud query, its `timeout=` or the default of the provider; for
  /// a host or template, `hostTimeout`. When the deadline passes, the lookup is cancelled. The result contains no
  /// secrets. Without `demand`, all pages are read.
  package func lookUp(
    _ entry: JoinEntry, timeout: Duration? = nil, demand: PageDemand.Source? = nil,
    report: @escaping @Sendable (SeedPage) async throws -> Void
  ) async -> EntryReport {
    let stopwatch = Stopwatch.start(context.clock)
    let redactedEntry = entry.redacted(using: registry)
    let lookup = await self.lookup(for: entry)
    let timeLimit = timeout ?? lookup.timeout
    context.logger.debug(
      "lookup started", metadata: ["entry": "\(redactedEntry)", "timeout": "\(GoDuration.format(timeLimit))"])
    let collector = ResultCollector(source: lookup.source, maximum: lookup.maximum)
    @Sendable func markPartial(_ cause: String, warns: Bool) async {
      let page: SeedPage = .partial(because: UntrustedText.excerpt(cause, limit: 500), warns: warns)
      if !Task.isCancelled, let newPage = try? collector.add(page) { try? await report(newPage) }
    }
    let partial = PartialResults(
      warn: { await markPartial($0, warns: true) }, note: { await markPartial($0, warns: false) })
    let shortages = ShortageObserver()
    let gate: PageGate? = demand.map {
      PageGate($0, timeLimit: timeLimit, collector: collector, clock: context.clock)
    }
    var error: DiscoveryError? = await ShortageObserver.$current.withValue(shortages) {
      await PartialResults.$current.withValue(partial) {
        await PageGate.$current.withValue(gate) {
          await HostLookup.$entry.withValue(entry.hashValue) {
            await runUntilDeadline(lookup, timeLimit: timeLimit, collector: collector, report: report)
          }
        }
      }
    }
    let results = collector.results
    error = await explained(results.error, unanswered: results.unansweredName) ?? error
    let query: ResolvedQuery? = lookup.query()
    let alternatives: [Alternative] = query?.options.alternatives.all ?? []
    error = error.map { $0.code == .cancelled ? $0 : $0.naming(alternatives).caused(by: shortages.shortage) }
    let meaning: EmptyResult? = query?.emptyResult
    var entryReport = EntryReport(
      entry: redactedEntry, found: results.found, rowCount: lookup.rowNoun == nil ? nil : results.rowCount,
      // Without a `rowCount`, the noun is never shown.
      rowNoun: lookup.rowNoun ?? "address",
      skipped: results.skipped, origin: results.origin, warnings: results.warnings, error: error,
      elapsed: stopwatch.elapsed, hasSkippedPages: gate?.hasSkipped == true,
      explanation: meaning?.explanation(cause: results.emptyCause, skipped: results.skipped),
      listsMachines: meaning?.listsMachines == true)
    entryReport.alternatives = alternatives
    entryReport.narrowingVariables = query?.options.narrowingVariables ?? []
    entryReport.isIncomplete = results.hasGap && !collector.isComplete
    if let meaning, meaning.listsRunningMachines {
      let mayMissMachines = results.isPartial || meaning.maySkipRunningMachine(results.skipped)
      entryReport.coverage = mayMissMachines || error != nil || entryReport.hasSkippedPages ? .partial : .complete
    }
    context.logger.debug("lookup ended", metadata: ["entry": "\(redactedEntry)", "result": "\(entryReport.summary)"])
    return entryReport
  }

  /// Runs a lookup until it finishes or its deadline passes.
  private func runUntilDeadline(
    _ lookup: Lookup, timeLimit: Duration, collector: ResultCollector,
    report: @escaping @Sendable (SeedPage) async throws -> Void
  ) async -> DiscoveryError? {
    let names = PendingNames()
    let requests = PendingRequests()
    do {
      let result: DiscoveryError?? = try await withTimeLimit(timeLimit, clock: context.clock) {
        await PendingNames.$current.withValue(names) {
          await PendingRequests.$current.withValue(requests) {
            await run(lookup, timeLimit: timeLimit, collector: collector, report: report)
          }
        }
      } onTimeout: {
        let request: String? = names.first == nil ? requests.first : nil
        let error = lookup.timeoutError(after: timeLimit, pages: collector.results.pages, request: request)
        collector.stop(error, waitingFor: names.first)
      }
      // After a timeout, `collector` contains the error.
      guard case let error?? = result else { return nil }
      return Task.isCancelled ? lookup.cancellationError : error
    } catch {
      return lookup.cancellationError
    }
  }

  /// Returns the error that has stopped a lookup. If it was waiting for a name then, the name servers are a suspect.
  private func explained(_ error: DiscoveryError?, unanswered query: PendingNames.Query?) async -> DiscoveryError? {
    guard let error, let query else { return error }
    var configuration = query.server.map(ResolverConfiguration.init(server:))
    if configuration == nil {
      configuration = await BlockingExecutor.run {
        try? ResolverConfiguration(readingFrom: TimedFileSystem(context.files), environment: context.environment)
      }
    }
    let silence = NameResolutionError(name: query.name, reason: .timedOut, configuration: configuration)
    let cause = "\(error.cause), while waiting for \(query.name)\(silence.askedServers)"
    return DiscoveryError(.timedOut, in: error.provider, cause, remedy: silence.remedy)
  }

  private func run(
    _ lookup: Lookup, timeLimit: Duration, collector: ResultCollector,
    report: @escaping @Sendable (SeedPage) async throws -> Void
  ) async -> DiscoveryError? {
    do throws(DiscoveryError) {
      try await lookup.run(timeLimit) { page throws(DiscoveryError) in
        if Task.isCancelled { throw lookup.cancellationError }
        let newPage = try collector.add(page)
        do {
          try await report(newPage)
        } catch is CancellationError {
          throw lookup.cancellationError
        } catch {
          let error = lookup.processingError(error)
          collector.stop(error)
          throw error
        }
        // The provider ends its search when `report` throws.
        if collector.isComplete { throw lookup.cancellationError }
      }
      return nil
    } catch {
      return collector.isComplete ? nil : error
    }
  }
}

extension DiscoveryError {
  /// Returns this error with the alternatives that may avoid it. None helps if the service refuses a request or
  /// fails.
  fileprivate func naming(_ alternatives: [Alternative]) -> DiscoveryError {
    if [.denied, .noCredentials, .throttled, .serverFault].contains(code) { return self }
    var error: DiscoveryError = self
    error.remedy = alternatives.advice(for: .failure, after: remedy)
    return error
  }

  /// Returns this error with a shortage as its cause. Its own code and remedy would blame the entry or the server.
  fileprivate func caused(by shortage: Shortage?) -> DiscoveryError {
    // An answer of the server is no consequence of a shortage, and may ask for a pause.
    let isAnswer = [.denied, .throttled].contains(code) || retryAfter != nil || isMissingName || mayLockAccount
    guard let shortage, !isAnswer else { return self }
    return DiscoveryError(
      code == .timedOut ? code : .unreachable, in: provider, shortage.cause, remedy: shortage.remedy
    )
    .noting([message])
  }
}
