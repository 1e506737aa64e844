package import JoinDiscovery
package import LocalSystem
package import Logging

extension DiscoveryContext {
  /// Creates a context with fakes for the network, files, commands and clocks.
  package static func test(
    clock: any Clock<Duration> = ManualClock(), resolver: any NameResolver = ScriptedResolver(),
    dns: any DNSClient = ScriptedDNSClient(),
    transport: any HTTPTransport = ScriptedTransport(), files: any FileSystem = InMemoryFiles(),
    commands: any CommandRunner = ScriptedCommandRunner(), environment: Environment = [:],
    wallClock: any WallClock = ManualWallClock(), cache: SessionCache = SessionCache(),
    logger: Logger = LogCapture().logger
  ) -> DiscoveryContext {
    var context = DiscoveryContext(
      http: transport, resolver: resolver, dns: dns, files: files, commands: commands, environment: environment,
      logger: logger)
    context.wallClock = wallClock
    context.clock = clock
    context.cache = cache
    return context
  }
}

extension DiscoverySession {
  /// The error for a template in a session without `expandTemplate`.
  package static let templatesNotSupported = DiscoveryError(
    .configuration, in: "template", "this program does not support address templates",
    remedy: "give an IP address or a host name")

  /// Creates a session that cannot expand address templates.
  package init(registry: ProviderRegistry, context: DiscoveryContext) {
    self.init(registry: registry, context: context) { _ in throw DiscoverySession.templatesNotSupported }
  }
}
