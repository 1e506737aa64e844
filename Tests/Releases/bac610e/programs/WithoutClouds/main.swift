import Glibc
import Logging
import PeerDiscovery
import PeerGossip
import ServiceLifecycle

let logger = Logger(label: "example")
do {
  let node = try await ClusterNode(
    joining: Array(CommandLine.arguments.dropFirst()),
    driver: GossipDriver(logger: logger),
    discovery: Discovery(providers: [Rack.self], logger: logger))
  try await ServiceGroup(services: [node], gracefulShutdownSignals: [.sigterm, .sigint], logger: logger).run()
} catch {
  logger.error("\(error)")
  exit(1)
}
