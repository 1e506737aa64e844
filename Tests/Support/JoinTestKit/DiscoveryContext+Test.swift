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
