import Logging
import PeerDiscovery
import PeerGossip
import ServiceLifecycle

let logger = Logger(label: "example")
let node = try await ClusterNode(
  joining: Array(CommandLine.arguments.dropFirst()),
  driver: GossipDriver(logger: logger),
  discovery: Discovery(logger: logger))
try await ServiceGroup(services: [node], gracefulShutdownSignals: [.sigterm, .sigint], logger: logger).run()
