import Glibc
import Hummingbird
import Logging
import PeerDiscovery
import PeerGossip

/// A web service that finds its peers, joins their cluster and shows them.
@main
enum PeerList {
  static func main() async {
    let logger: Logger = Logger(label: "peer-list")
    do {
      try await run(logger: logger)
    } catch {
      logger.error("\(error)")
      exit(1)
    }
  }

  private static func run(logger: Logger) async throws {
    let environment = Environment()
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
      [.joined, .alone].contains(node.status.phase) || node.status.entries.isEmpty ? .ok : .serviceUnavailable
    }

    let port = environment.get("HTTP_PORT", as: Int.self) ?? 8080
    // The application runs the node. After SIGTERM or SIGINT, it stops serving, and then the node leaves the cluster.
    let application = Application(
      router: router, configuration: .init(address: .hostname("127.0.0.1", port: port)), services: [node],
      logger: logger)
    try await application.runService()
  }
}
