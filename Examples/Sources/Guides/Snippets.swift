// The short pieces of code in the articles. They are here so that the compiler checks them.

import Logging
import PeerDiscovery
import PeerGossip

func printURLs(with discovery: Discovery) async throws {
  let seeds = try await discovery.seeds(of: "web.internal", "provider=consul service=web")
  let urls = seeds.map { "http://\(HostPort($0.address, port: $0.port ?? 8080))" }
  print(urls)
}

func reportMissingSeeds(of entries: [String], with discovery: Discovery) async throws {
  do {
    let seeds = try await discovery.seeds(of: entries, timeout: .seconds(10))
    print("found \(seeds.count) peers")
  } catch let error as NoSeedsError {
    for result in error.results { print(result.entry, result.summary) }
  }
}

func reportFailures(of entries: [String], with discovery: Discovery) async {
  for result in await discovery.lookUp(entries) {
    if let error = result.error {
      print("cannot look up \(result.entry): \(error)")
    }
  }
}

func checkEntries(with discovery: Discovery) async throws {
  try await discovery.validate(["provider=aws tag_kye=dkron tag_value=server"])
}

func followMembers(of node: ClusterNode) async {
  for await members in node.memberUpdates {
    let workers = members.filter { $0.status == .alive && $0.tags["role"] == "worker" }
    print(workers.map(\.endpoint))
  }
}

func runWithoutServiceGroup(_ node: ClusterNode, doWork: () async -> Void) async throws {
  try await withThrowingDiscardingTaskGroup { group in
    group.addTask { try await node.run() }
    await doWork()
    await node.leave()
  }
}

func makeNode(key: String, logger: Logger) async throws -> ClusterNode {
  let gossip = try await GossipDriver(
    configuration: .init(name: "web-1", bindAddress: ":7946", tags: ["role": "web"], encryptionKey: Secret(key)),
    logger: logger)
  let node = try await ClusterNode(
    joining: ["provider=aws tag_key=role tag_value=web"], driver: gossip, discovery: Discovery(logger: logger),
    configuration: .init(retryDeadline: .seconds(300)))
  return node
}

func makeNode(
  localMember: Member, handshake: @escaping HandshakeDriver.Handshake, logger: Logger
) async throws -> ClusterNode {
  let driver = HandshakeDriver(localMember: localMember, handshake: handshake)
  let node = try await ClusterNode(joining: ["web.internal"], driver: driver, discovery: Discovery(logger: logger))
  return node
}

func findExampleMachines(logger: Logger) async throws -> [Seed] {
  let discovery = Discovery(providers: [ExampleCloud.self], logger: logger)
  let seeds = try await discovery.seeds(of: "provider=example tag.role=web token=@env:EXAMPLE_TOKEN")
  return seeds
}

func classify(_ response: ErrorResponse) -> ErrorClassification? {
  struct Failure: Decodable { let code: String }
  guard response.json(Failure.self)?.code == "quota_exceeded" else { return nil }
  var classification = ErrorClassification(statusOf: response, serviceMessage: "the daily quota is used up")
  classification.code = .throttled
  classification.remedy = "raise the quota"
  classification.retryAfter = .seconds(600)
  return classification
}

func listRegions(
  with client: CloudClient, endpoint: ServiceEndpoint, clientID: String, clientSecret: Secret
) async throws(DiscoveryError) -> [String] {
  let regions = try await client.withAccessToken(
    from: endpoint.url("oauth/token"), clientID: clientID, clientSecret: clientSecret, parameters: ["scope": "read"]
  ) { token throws(DiscoveryError) in
    try await client.json([String].self, from: CloudRequest(url: endpoint.url("v1/regions")), authorizedBy: token)
  }
  return regions
}

func lookUpAtFakeServer(port: Int, logger: Logger) async -> [LookupResult] {
  let discovery = Discovery(providers: [ExampleCloud.self], environment: ["EXAMPLE_TOKEN": "test"], logger: logger)
  let results = await discovery.lookUp(["provider=example endpoint=http://localhost:\(port)"])
  return results
}
