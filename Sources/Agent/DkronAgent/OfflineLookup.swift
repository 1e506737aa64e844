internal import CloudHTTP
package import JoinDiscovery
package import LocalSystem
internal import Logging
internal import Synchronization

/// Runs a provider up to its first request, program or page. Every real lookup would have the errors until then too.
package final class OfflineLookup: HTTPTransport, CommandRunner {
  private let environment: CommandEnvironment
  private let hasEnded: Atomic<Bool> = Atomic(false)

  /// Returns the error of a query that needs no network to be found; nil if there is none.
  package static func error(of entry: JoinEntry, in environment: CommandEnvironment) async -> DiscoveryError? {
    // Only the DNS providers ask name servers before their first page.
    guard case .query(let name, _) = entry.kind,
      !ProviderRegistry.dnsProviders.contains(where: { $0.declaration.name == name })
    else { return nil }
    let offline = OfflineLookup(environment)
    // The variable only keeps a lookup off the network, where this one ends anyway.
    let variables = environment.variables.variables.filter { $0.key != "AWS_EC2_METADATA_DISABLED" }
    let context = DiscoveryContext(
      http: offline, resolver: SystemResolver(), dns: DNSStubResolver(files: NoFiles()), files: environment.files,
      commands: offline, environment: Environment(variables, hostName: environment.variables.hostName),
      logger: Logger(label: "validate") { _ in SwiftLogNoOpLogHandler() })
    let session = DiscoverySession(registry: environment.registry, context: context) { $0 }
    let error = await session.lookUp(entry) { _ in throw offline.end(with: CancellationError()) }.error
    return offline.hasEnded.load(ordering: .relaxed) || error?.code == .timedOut ? nil : error
  }

  private init(_ environment: CommandEnvironment) { self.environment = environment }

  private func end<Failure: Error>(with error: Failure) -> Failure {
    hasEnded.store(true, ordering: .relaxed)
    return error
  }

  package func send(_ request: CloudRequest) throws(HTTPTransportError) -> HTTPResponse {
    try CurlTransport.check(request, in: environment.variables)
    throw end(with: HTTPTransportError(.cancelled, ""))
  }

  package func run(_ command: Command) throws(CommandError) -> [UInt8] {
    let exists = command.paths.contains(where: TimedFileSystem(environment.files).mayExist)
    guard exists else { throw CommandError(program: command.program, reason: .notFound) }
    throw end(with: CommandError(program: command.program, reason: .cancelled))
  }
}
