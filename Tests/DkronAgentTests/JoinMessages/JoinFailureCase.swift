import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem

@testable import GossipCore
@testable import PeerGossip

/// A join that fails or finds only this node: an entry, and the answers of DNS, a cloud and the seeds.
struct JoinFailureCase: Sendable {
  /// The heading in `Fixtures/join-messages.md`.
  let title: String
  var entry = "peers.example:8946"
  /// The port of this node, whose address is 10.0.0.1.
  var port: UInt16 = 8946
  /// The answer of DNS for `peers.example`.
  var dns = ScriptedResolver.Answer.addresses([])
  var cloud: Result<HTTPResponse, HTTPTransportError> = .failure(HTTPTransportError(.closed, "no request expected"))
  var seeds = ScriptedMembership.Answer.result(.timedOut)
  /// The number of attempts to make.
  var attempts = 2

  private static let query = "provider=digitalocean region=ams3 tag_name=dkron api_token=secret-token"
  private static let seedAddresses = ["10.0.0.10", "10.0.0.11"].compactMap { IPAddress($0) }

  private static func dns(_ title: String, _ answer: ScriptedResolver.Answer) -> JoinFailureCase {
    JoinFailureCase(title: title, dns: answer)
  }

  private static func cloud(
    _ title: String, _ status: Int, _ body: String, headers: [(name: String, value: String)] = [], attempts: Int = 2
  ) -> JoinFailureCase {
    JoinFailureCase(
      title: title, entry: query,
      cloud: .success(HTTPResponse(status: status, headers: headers, body: HTTPBody(Array(body.utf8)))),
      attempts: attempts)
  }

  private static func cloud(_ title: String, _ error: HTTPTransportError) -> JoinFailureCase {
    JoinFailureCase(title: title, entry: query, cloud: .failure(error))
  }

  private static func seeds(
    _ title: String, _ result: DialResult, count: Int = 2, attempts: Int = 2
  ) -> JoinFailureCase {
    JoinFailureCase(
      title: title, dns: .addresses(Array(seedAddresses.prefix(count))), seeds: .result(result), attempts: attempts)
  }

  private static func oneSeed(_ title: String, _ result: DialResult) -> JoinFailureCase {
    seeds(title, result, count: 1)
  }

  private static let host = "api.digitalocean.com:443"
  private static let thisNode = PeerAddress(IPAddress(bytes: [10, 0, 0, 1]) ?? .loopbackV4, port: 8946)
  private static let otherNode = PeerAddress(IPAddress(bytes: [10, 0, 0, 66]) ?? .loopbackV4, port: 8946)

  private static func refusal(_ error: EnvelopeError) -> DialResult {
    .otherCluster(.otherCluster(error.message, remedy: error.remedy))
  }

  private static let noMatch = """
    {"droplets": [
      {"name": "web-1", "status": "off", "region": {"slug": "ams3"}, "tags": ["dkron"], "networks": {"v4": []}},
      {"name": "web-2", "status": "active", "region": {"slug": "fra1"}, "tags": ["dkron"], "networks": {"v4": []}},
      {"name": "web-3", "status": "active", "region": {"slug": "ams3"}, "tags": ["dkron"], "networks": {"v4": []}}
    ]}
    """

  static let all: [JoinFailureCase] = [
    dns("The name does not exist", .failure(.notFound)),
    dns("The name servers do not answer", .failure(.timedOut)),
    seeds("The seeds refuse connections", .refused, attempts: 16),
    seeds("The seeds do not answer", .timedOut),
    cloud(
      "The credentials are invalid (401)", 401,
      #"{"id": "Unauthorized", "message": "Unable to authenticate you"}"#, attempts: 5),
    cloud(
      "The credentials lack a permission (403)", 403,
      #"{"id": "Forbidden", "message": "You are not authorized to perform this operation"}"#),
    cloud(
      "The provider throttles requests, with Retry-After", 429,
      #"{"id": "too_many_requests", "message": "API Rate limit exceeded."}"#,
      headers: [("Retry-After", "120")]),
    cloud(
      "The provider throttles requests, without Retry-After", 429,
      #"{"id": "too_many_requests", "message": "API Rate limit exceeded."}"#,
      attempts: 4),
    cloud(
      "The provider is down (5xx)", 503, #"{"id": "service_unavailable", "message": "Maintenance"}"#, attempts: 4),
    cloud(
      "The provider's certificate is not trusted",
      HTTPTransportError(
        .tls,
        "\(host) has a certificate that is not trusted: its chain ends at the unknown issuer 'Corp Proxy CA'",
        cause: .untrustedIssuer)),
    cloud("The provider does not answer", HTTPTransportError(.timedOut, "\(host) did not answer within 15s")),
    oneSeed("The seed accepts the connection, but does not answer", .failed(.silent(at: GossipPort(8946, own: 8946)))),
    oneSeed("The seed is an HTTP server", .notGossip("it answers HTTP", at: GossipPort(8946, own: 8946))),
    JoinFailureCase(
      title: "The entry has no port, and this node's own port is dialed", entry: "10.0.0.10", port: 9000,
      seeds: .result(.refused)),
    oneSeed("The seed has another key", refusal(.unknownEncryptionKey)),
    oneSeed("The seed has another cluster-label", refusal(.labelMismatch)),
    oneSeed("Another member has the same name", .nameTaken("web-1", by: otherNode, thisNode: thisNode)),
    oneSeed("A member that no longer answers has the same name", .nameNotFree("web-1", at: otherNode)),
    oneSeed("The cluster cannot reach this node", .notPinged(at: thisNode)),
    JoinFailureCase(title: "Alone: the entry is this node", entry: "10.0.0.1:8946"),
    JoinFailureCase(title: "Alone: the entry has no port, and is this node", entry: "10.0.0.1", port: 9000),
    oneSeed("Alone: a load balancer leads to this node", .thisNode),
    cloud("No machine matches", 200, noMatch),
  ]
}
