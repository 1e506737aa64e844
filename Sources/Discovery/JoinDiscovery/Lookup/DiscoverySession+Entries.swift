import JoinPrimitives
import LocalSystem
import Synchronization

extension DiscoverySession {
  /// The maximum number of hosts in the result of one template.
  static let templateHostLimit = 64
  /// The maximum number of hosts of one entry that are looked up at the same time.
  private static let concurrentHostLimit: Int = 64

  /// Returns the lookup of an entry, ready to run. It reads `@file:` and `@env:` references when it runs, except those
  /// in `timeout=` and `max=`, which are read here.
  func lookup(for entry: JoinEntry) async -> Lookup {
    switch entry.kind {
    case .host(let host): lookup(for: host)
    case .template(let template):
      Lookup(source: "template", timeout: Self.hostTimeout, rowNoun: nil) {
        timeLimit, report throws(DiscoveryError) in
        try await reportAddresses(of: expand(template), timeLimit: timeLimit, report: report)
      }
    case .query(let name, _): await lookup(for: entry, provider: name)
    }
  }

  // MARK: - Cloud queries

  private func lookup(for query: JoinEntry, provider name: String) async -> Lookup {
    let declaration = registry.provider(named: name)?.declaration
    let files = TimedFileSystem(context.files)
    let commands = ObservedCommandRunner(context.commands, masking: context.environment.proxyLogins)
    let resolvedQuery = Mutex<ResolvedQuery?>(nil)
    // This reads a file if one of the values is a reference to it.
    let (timeout, maximum) = await BlockingExecutor.run {
      let validator = validator(TimedFileSystem(context.files))
      return (
        validator.value(of: ProviderDeclaration.timeout, in: query),
        validator.value(of: ProviderDeclaration.maximum, in: query)
      )
    }
    let source: String = declaration?.name ?? name
    /// Throws if a file has timed out. The provider may have taken it for missing, and used other credentials.
    @Sendable func checkFiles() throws(DiscoveryError) {
      guard let error = files.temporaryFailure, error.reason == .timedOut else { return }
      throw DiscoveryError(.timedOut, in: source, "the file \(error)", remedy: FileError.timeoutRemedy)
    }
    return Lookup(
      source: source, timeout: timeout ?? declaration?.defaultTimeout ?? Self.hostTimeout,
      maximum: maximum, rowNoun: declaration?.rowNoun,
      waitingFor: {
        files.firstPendingPath.map { ("the file \($0.escapingControls)", FileError.timeoutRemedy) }
          ?? commands.runningProgram.map {
            ("the program \($0.escapingControls)", "run it by hand: it may be waiting for a login")
          }
      },
      query: { resolvedQuery.withLock { $0 } }
    ) { timeLimit, report throws(DiscoveryError) in
      // Providers may read files at any point, so the whole lookup runs on threads that may block.
      try await withTaskExecutorPreference(BlockingExecutor.shared) { () async throws(DiscoveryError) in
        let resolved = Result { () throws(DiscoveryError) in try validator(files).resolve(query) }
        try checkFiles()
        let query: ResolvedQuery = try resolved.get()
        resolvedQuery.withLock { $0 = query }
        var context = context
        context.files = files
        context.commands = commands
        context.timeLimit = timeLimit
        let secrets = UsedSecrets(query.options.secrets, passwords: query.options.passwords)
        context.secrets = secrets
        context.urlsWithoutScheme = query.options.urlsWithoutScheme
        do throws(DiscoveryError) {
          try await discover(query, in: context) { page throws(DiscoveryError) in
            try checkFiles()
            try await report(page)
          }
          try checkFiles()
        } catch {
          var error = secrets.mask(error)
          if secrets.mayRefusePassword(error) { error.mayLockAccount = true }
          // A refused password must still slow down the retries.
          if !error.mayLockAccount { try checkFiles() }
          error.nameFaultyCredential(among: query.options, in: context.environment)
          error.status = error.response?.status
          // These may contain secrets, and are no longer needed.
          error.response = nil
          error.invalidHeaderValue = nil
          throw error
        }
      }
    }
  }

  /// Calls `body` with what a provider would get for a query, so that it can make another request than a lookup.
  package func withOptions<Value: Sendable>(
    ofProvider name: String, _ pairs: [EntryPair],
    _ body: (ResolvedOptions, DiscoveryContext) async throws(DiscoveryError) -> Value
  ) async throws(DiscoveryError) -> Value {
    let entry = JoinEntry(.query(provider: name, pairs: [EntryPair(key: "provider", value: name)] + pairs))
    return try await withTaskExecutorPreference(BlockingExecutor.shared) { () async throws(DiscoveryError) in
      var context = context
      context.files = TimedFileSystem(context.files)
      let options = try validator(context.files).resolve(entry).options
      context.secrets = UsedSecrets(options.secrets, passwords: options.passwords)
      context.urlsWithoutScheme = options.urlsWithoutScheme
      return try await body(options, context)
    }
  }

  /// Runs a provider, resolves the host names that it reports, and applies the options that every provider has.
  private func discover(
    _ query: ResolvedQuery, in context: DiscoveryContext, report: @escaping Lookup.PageHandler
  ) async throws(DiscoveryError) {
    let port = query.options[common: ProviderDeclaration.port]
    let subnets = query.options[common: ProviderDeclaration.subnets]
    let addressType = query.options[common: ProviderDeclaration.addressType]
    /// Returns a page with the seeds that have a suitable address, and with the port of the entry.
    @Sendable func applyOptions(to page: SeedPage) -> SeedPage {
      var page = page
      if let addressType { page.keepSeeds(otherwise: SkipReason.otherAddressType, where: addressType.includes) }
      if let subnets {
        page.keepSeeds(otherwise: SkipReason.otherSubnet) { address in subnets.contains { $0.contains(address) } }
      }
      if let port { page.seeds = page.seeds.map { $0.withPort(port) } }
      return page
    }
    var hostError: DiscoveryError?
    try await query.provider.discover(query.options, in: context) { page throws(DiscoveryError) in
      var page = applyOptions(to: page)
      page.warnings = page.warnings.map(context.secrets.mask)
      page.emptyCause = page.emptyCause.map(context.secrets.mask)
      let hosts = page.hosts.map { HostPort(host: $0.host, port: port ?? $0.port) }
      page.hosts = []
      try await report(page)
      do throws(DiscoveryError) {
        try await reportAddresses(of: hosts, timeLimit: context.timeLimit) { page throws(DiscoveryError) in
          // The page of the provider has already counted these rows.
          try await report(applyOptions(to: SeedPage(seeds: page.seeds)))
        }
      } catch {
        if error.code == .cancelled { throw error }
        // The other pages may contain hosts that can be resolved.
        hostError = hostError ?? error
      }
    }
    if let hostError { throw hostError }
  }

  private func validator(_ files: any FileSystem) -> EntryValidator {
    EntryValidator(registry: registry, environment: context.environment, files: files)
  }

  // MARK: - Hosts

  private func lookup(for host: HostPort) -> Lookup {
    Lookup(source: "dns", timeout: Self.hostTimeout, rowNoun: nil) { timeLimit, report throws(DiscoveryError) in
      try await reportAddresses(of: host, isEntry: true, timeLimit: timeLimit, report: report)
    }
  }

  private func reportAddresses(
    of host: HostPort, isEntry: Bool = false, timeLimit: Duration, report: Lookup.PageHandler
  ) async throws(DiscoveryError) {
    let name: String
    switch host.host {
    case .address(let address): return try await report(SeedPage(seeds: [Seed(address, port: host.port)], rowCount: 1))
    case .name(let hostName): name = hostName
    }
    do {
      let lookup = HostLookup(resolver: context.resolver, clock: context.clock)
      try await lookup.resolve(name, timeLimit: timeLimit) { addresses in
        let seeds = addresses.map { Seed($0, port: host.port, name: name.withoutFinalDot) }
        try await report(SeedPage(seeds: seeds, rowCount: seeds.count))
      }
    } catch let error as NameResolutionError {
      throw isEntry ? DiscoveryError(ofHostEntry: error) : DiscoveryError(error, in: "dns")
    } catch let error as DiscoveryError {
      throw error
    } catch {
      // `resolve` throws no other error except `CancellationError`.
      throw lookup(for: host).cancellationError
    }
  }

  /// Looks up several hosts concurrently. Reports all addresses that are found, even if some lookups fail.
  private func reportAddresses(
    of hosts: [HostPort], timeLimit: Duration, report: @escaping Lookup.PageHandler
  ) async throws(DiscoveryError) {
    if hosts.isEmpty { return }
    var firstError: DiscoveryError?
    // The resolver never blocks, and a switch between the threads of `BlockingExecutor` costs more than a name.
    await withTaskExecutorPreference(globalConcurrentExecutor) {
      try? await hosts.concurrently(limit: Self.concurrentHostLimit) { host -> DiscoveryError? in
        do throws(DiscoveryError) {
          try await reportAddresses(of: host, timeLimit: timeLimit, report: report)
          return nil
        } catch {
          return error
        }
      } receive: { _, error in
        firstError = firstError ?? error
        // The lookup was cancelled, or has found enough addresses.
        guard let error, error.code == .cancelled else { return }
        firstError = error
        throw error
      }
    }
    if let firstError { throw firstError }
  }

  // MARK: - Templates

  private func expand(_ template: String) throws(DiscoveryError) -> [HostPort] {
    let text: String
    do {
      text = try expandTemplate(template)
    } catch let error as DiscoveryError {
      throw error
    } catch {
      throw Self.templateError(UntrustedText.excerpt("\(error)"))
    }
    let words = text.split { $0.isWhitespace || $0 == "," }
    if words.count > Self.templateHostLimit {
      throw Self.templateError(
        "the address template produced more than \(Self.templateHostLimit) hosts",
        remedy: "limit their number, for example with '| limit 8'")
    }
    var hosts: [HostPort] = []
    for word in words {
      do {
        hosts.append(try HostPort(parsing: String(word)))
      } catch {
        throw Self.templateError(
          "the address template produced an invalid host: \(UntrustedText.excerpt(error.description))")
      }
    }
    return hosts
  }

  private static func templateError(
    _ message: String, remedy: String = "correct the address template"
  ) -> DiscoveryError {
    DiscoveryError(.configuration, in: "template", message, remedy: remedy)
  }
}

extension SeedPage {
  /// Keeps the seeds whose address satisfies a condition. The others are skipped for this reason.
  fileprivate mutating func keepSeeds(otherwise reason: String, where isSuitable: (IPAddress) -> Bool) {
    let count = seeds.count
    seeds.removeAll { !isSuitable($0.address) }
    if seeds.count < count { skip(reason, count: count - seeds.count) }
  }
}
