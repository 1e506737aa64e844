import JoinDiscovery
import JoinTestKit

/// Entries for an OpenStack cloud with the regions R1 and R2, and the responses of its services.
///
/// Secrets contain the word canary, so that tests can find them in messages.
enum FakeOpenStack {
  static let keystoneURL = "https://keystone.example:5000/v3"
  /// The options with the URL of Keystone, the credentials and the project.
  static let login = "auth_url=\(keystoneURL) username=u password=canary-password project_id=PID"
  static let entryWithoutLogin = "provider=os tag_key=dkron tag_value=server"
  static let entry = "\(entryWithoutLogin) \(login)"

  /// Returns a transport that answers requests for a token with `token`, and all others with `servers`.
  static func transport(
    token: HTTPResponse = token(), servers: HTTPResponse = servers(["10.0.0.1"])
  ) -> ScriptedTransport {
    ScriptedTransport { isTokenRequest($0) ? token : servers }
  }

  static func isTokenRequest(_ request: CloudRequest) -> Bool { request.url.hasSuffix("/tokens") }

  static func token(_ token: String = "canary-token-0123456789", body: String = tokenBody) -> HTTPResponse {
    .text(201, headers: [("X-Subject-Token", token)], body)
  }

  /// The body of a response with a token, which contains the service catalog. The token expires one hour after the
  /// initial time of `ProviderLookup.wallClock`.
  static let tokenBody: String = {
    func endpoints(_ host: String) -> String {
      ["public", "internal"].flatMap { interface in
        ["R1", "R2"].map { region in
          """
          {"id":"e","interface":"\(interface)","region":"\(region)","region_id":"\(region)",
          "url":"https://\(interface).\(region.lowercased()).\(host)/v2.1/"}
          """
        }
      }.joined(separator: ",")
    }
    return """
      {"token":{"methods":["password"],"expires_at":"2026-11-23T11:00:00.000000Z","project":{"id":"PID"},"catalog":[
      {"type":"image","name":"glance","endpoints":[\(endpoints("glance.example"))]},
      {"type":"compute_legacy","name":"nova","endpoints":[\(endpoints("old.example"))]},
      {"type":"compute","name":"nova","endpoints":[\(endpoints("nova.example"))]}]}}
      """
  }()

  /// Returns a page of servers that match `entry`.
  ///
  /// `nextURL` is the URL of the next page without its query. By default, it has an internal host, since Nova does not
  /// know its public URL behind a gateway.
  static func servers(
    _ addresses: [String], nextMarker: String? = nil, nextURL: String = "http://internal:8774/v2.1/servers/detail"
  ) -> HTTPResponse {
    let servers = addresses.map { address in
      """
      {"id":"i-\(address)","name":"d-\(address)","status":"ACTIVE","metadata":{"dkron":"server"},
      "addresses":{"lan":[{"version":4,"addr":"\(address)","OS-EXT-IPS:type":"fixed"}]}}
      """
    }.joined(separator: ",")
    let links = nextMarker.map {
      #","servers_links":[{"rel":"next","href":"\#(nextURL)?limit=500&marker=\#($0)"}]"#
    }
    return .text(200, #"{"servers":[\#(servers)]\#(links ?? "")}"#)
  }
}
