import Glibc
import Logging
import PeerDiscovery
import PeerGossip
import ServiceLifecycle

let logger = Logger(label: "example")
do {
  let node = try await ClusterNode(
    joining: Array(CommandLine.arguments.dropFirst()),
    driver: LoggingDriver(base: GossipDriver(logger: logger), logger: logger),
    discovery: Discovery(logger: logger),
    // One attempt an hour is enough, because the driver's probes find a seed that starts late.
    configuration: .init(retryInterval: .seconds(3600), retryMax: 24))
  try await ServiceGroup(services: [node], gracefulShutdownSignals: [.sigterm, .sigint], logger: logger).run()
} catch {
  logger.error("\(error)")
  exit(1)
}
