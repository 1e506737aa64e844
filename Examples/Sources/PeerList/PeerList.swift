import Glibc
import Hummingbird
import Logging
import PeerDiscovery
import PeerGossip

/// A web service that finds its peers, joins their cluster and shows them.
@main
enum PeerList {
  static func main() async {
    let logger = Logger(label: "peer-list")
    do {
      try await run(logger: logger)
    } catch {
      logger.error("\(error)")
      exit(1)
    }
  }

  private static func run(logger: Logger) async throws {
    let environment = Environment()
    guard let port = UInt16(environment.get("HTTP_PORT") ?? "8080") else {
      logger.error("cannot read HTTP_PORT: it is not a port; give a number up to 65535")
      exit(1)
    }
    // One string can contain several entries, separated by commas.
    let entries = [environment.get("PEERS") ?? ""]
    let discovery = Discovery(logger: logger)
    let gossip = try await GossipDriver(
      configuration: .init(
        name: environment.get("NODE_NAME"), bindAddress: environment.get("GOSSIP_ADDRESS"), tags: ["role": "web"],
        encryptionKey: environment.get("GOSSIP_KEY").map(Secret.init)),
      logger: logger)
    let node = try await ClusterNode(joining: entries, driver: gossip, discovery: discovery)

    let router = Router()
    router.get("/") { _, _ in
      node.members.map { "\($0.name) \($0.endpoint) \($0.status)\n" }.joined()
    }
    router.get("/ready") { _, _ -> HTTPResponse.Status in
      node.isReady ? .ok : .serviceUnavailable
    }

    // The application runs the node. After SIGTERM or SIGINT, it stops serving, and then the node leaves the cluster.
    let application = Application(
      router: router, configuration: .init(address: .hostname("127.0.0.1", port: Int(port))), services: [node],
      logger: logger)
    try await application.runService()
  }
}
