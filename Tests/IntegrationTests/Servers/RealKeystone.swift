import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

/// A real Keystone, and the calls of its administrator.
struct RealKeystone: Sendable {
  static let python = BuiltTool.path("keystone/bin/python")

  static let password = "canary-admin"

  /// The URL without a version.
  let url: String
  let expiredToken: String
  private let transport: CurlTransport
  private var token = ""

  /// Signs in as the administrator.
  fileprivate init(url: String, expiredToken: String, transport: CurlTransport) async throws {
    self.url = url
    self.expiredToken = expiredToken
    self.transport = transport
    token = try await newToken()
  }

  /// Creates a token of the administrator for the project `admin`.
  func newToken() async throws -> String {
    let body = """
      {"auth":{"identity":{"methods":["password"],"password":{"user":{"domain":{"id":"default"},"name":"admin",
      "password":"\(Self.password)"}}},"scope":{"project":{"domain":{"id":"default"},"name":"admin"}}}}
      """
    return try #require(try await call("POST", "auth/tokens", body).header("X-Subject-Token"))
  }

  /// Creates an object and returns its ID. `fields` is a JSON object without the braces.
  func make(_ kind: String, _ fields: String, at path: String? = nil) async throws -> String {
    struct Object: Decodable { let id: String }
    let response = try await call("POST", path ?? "\(kind)s", #"{"\#(kind)":{\#(fields)}}"#)
    let body = Data(try await response.body.collect(limit: 1 << 20))
    return try #require(try JSONDecoder().decode([String: Object].self, from: body)[kind]).id
  }

  /// Gives a user a role in a project.
  func assign(role: String, to user: String, in project: String) async throws {
    _ = try await call("PUT", "projects/\(project)/users/\(user)/roles/\(role)")
  }

  /// Returns the ID of the administrator.
  func administratorID() async throws -> String {
    struct TokenResponse: Decodable {
      struct Token: Decodable { let user: User }
      struct User: Decodable { let id: String }
      let token: Token
    }
    let body = Data(try await call("GET", "auth/tokens").body.collect(limit: 1 << 20))
    return try JSONDecoder().decode(TokenResponse.self, from: body).token.user.id
  }

  private func call(_ method: String, _ path: String, _ body: String = "") async throws -> HTTPResponse {
    // `auth/tokens` returns information about the token in X-Subject-Token.
    let names = token.isEmpty ? [] : ["X-Auth-Token", "X-Subject-Token"]
    let response = try await transport.send(
      CloudRequest(
        method: method, url: "\(url)/v3/\(path)",
        headers: [(name: "Content-Type", value: "application/json")] + names.map { (name: $0, value: token) },
        body: Array(body.utf8), timeout: .seconds(60)))
    try #require((200..<300).contains(response.status), "\(method) \(path) returned \(response.status)")
    return response
  }
}

/// Runs a Keystone for as long as `body` runs, and passes it to `body` with a transport for lookups.
func withRealKeystone<Result: Sendable>(
  _ body: (RealKeystone, CurlTransport) async throws -> Result
) async throws -> Result {
  try await withTemporaryFolder { folder in
    let arguments = [BuiltTool.source("keystone/serve.py"), folder, RealKeystone.password]
    return try await withProcess(RealKeystone.python, arguments) { process in
      // The first start is slow because Python compiles all modules.
      let line = try await process.waitForLine(containing: "listening on ", within: .seconds(180))
      let expired = try await process.waitForLine(containing: "expired ")
      return try await CurlTransport.with(environment: [:]) { transport in
        let keystone = try await RealKeystone(
          url: String(line.trimmingPrefix("listening on ")), expiredToken: String(expired.trimmingPrefix("expired ")),
          transport: transport)
        return try await body(keystone, transport)
      }
    }
  }
}
