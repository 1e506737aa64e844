import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

@Suite("Requests through a real Squid proxy", .realTime, .needs(Squid.program, Squid.authenticator, "openssl"))
struct SquidTests {
  /// Gets a page through the proxy. `credentials` have the form `user:password@`.
  private static func fetch(
    _ url: String, through proxyPort: UInt16, credentials: String = "user:p%40ss@",
    variables: [String: String] = [:]
  ) async -> Result<(status: Int, body: String), HTTPTransportError> {
    let proxy = "http://\(credentials)127.0.0.1:\(proxyPort)"
    let environment = variables.merging(["HTTP_PROXY": proxy, "HTTPS_PROXY": proxy]) { $1 }
    return await CurlTransport.with(environment: Environment(environment)) { transport in
      do throws(HTTPTransportError) {
        let response = try await transport.send(CloudRequest(url: url))
        let body = (try? await response.body.collect(limit: 1 << 20)) ?? []
        return .success((response.status, String(decoding: body, as: UTF8.self)))
      } catch {
        return .failure(error)
      }
    }
  }

  @Test("The proxy forwards an http request only with the correct user name and password")
  func http() async throws {
    try await withFakeHTTPServer(answering: { .text(200, "you asked for \($0.target)") }) { origin in
      try await Squid.run { port in
        let url = "http://cloud.example:\(origin.port)/list?a=b"
        let response = try await Self.fetch(url, through: port).get()
        #expect(response.status == 200)
        #expect(response.body == "you asked for /list?a=b")
        let request = try #require(origin.requests.first)
        #expect(request.header("host") == "cloud.example:\(origin.port)")
        #expect(request.header("via")?.contains("squid") == true)
        #expect(request.header("proxy-authorization") == nil)

        for (credentials, problem) in [
          ("", "requires a user name and password in HTTP_PROXY"),
          ("user:wrong@", "refuses the user name and password in HTTP_PROXY"),
        ] {
          let denied = await Self.fetch(url, through: port, credentials: credentials)
          let error = HTTPTransportError(.proxy, "the proxy 127.0.0.1:\(port) \(problem)")
          #expect(throws: error) { try denied.get() }
        }
        #expect(origin.requests.count == 1)
      }
    }
  }

  @Test(
    "The error for a request that the proxy denies names the proxy",
    arguments: [
      ("http", "refused to connect to denied.example:80 (status 403, ERR_ACCESS_DENIED 0)"),
      ("https", "refused to connect to denied.example:443 (status 403)"),
    ])
  func denied(scheme: String, problem: String) async throws {
    try await Squid.run { port in
      let result = await Self.fetch("\(scheme)://denied.example/", through: port)
      let error = #expect(throws: HTTPTransportError.self) { try result.get() }
      #expect(error?.code == .proxy)
      #expect(error?.message == "the proxy 127.0.0.1:\(port) \(problem)")
    }
  }

  @Test("The error for an unreachable server contains the reason that the proxy gives")
  func unreachableServer() async throws {
    let closed = try FreePort.find()
    try await Squid.run { port in
      let result = await Self.fetch("http://cloud.example:\(closed)/", through: port)
      let error = #expect(throws: HTTPTransportError.self) { try result.get() }
      #expect(error?.code == .proxy)
      let problem = "cannot reach cloud.example:\(closed) (status 503, ERR_CONNECT_FAIL"
      #expect(error?.message.contains(problem) == true)
    }
  }

  @Test("An https request reaches its server through a tunnel")
  func https() async throws {
    try await withTLSServer { origin in
      try await Squid.run { port in
        let response = try await Self.fetch(
          "https://cloud.example:\(origin.port)/", through: port,
          variables: ["SSL_CERT_FILE": origin.authority.path("ca.pem")]
        ).get()
        #expect(response.status == 200)
      }
    }
  }
}

/// The installed Squid proxy.
private enum Squid {
  static let program = "/usr/sbin/squid"
  static let authenticator = "/usr/lib/squid/basic_ncsa_auth"

  /// Runs a proxy for as long as `body` runs, and passes its port to `body`. The proxy requires the user name `user`
  /// and the password `p@ss`, resolves `cloud.example` to this machine, and denies requests to `denied.example`.
  static func run<Result: Sendable>(_ body: (UInt16) async throws -> Result) async throws -> Result {
    try await withTemporaryFolder { folder in
      // Squid still needs its files after it has dropped its root privileges.
      try FileManager.default.setAttributes([.posixPermissions: 0o777], ofItemAtPath: folder)
      let port = try FreePort.find()
      let files = [
        "passwords": "user:\(try await runTool("openssl", ["passwd", "-apr1", "p@ss"]))",
        "hosts": "127.0.0.1 cloud.example denied.example\n",
        "squid.conf": configuration(port: port, folder: folder),
      ]
      for (name, text) in files { try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)")) }
      // Each Squid needs its own name for its shared memory, which remains when it is killed.
      let name = "dkron\(UUID().uuidString.prefix(8))"
      defer {
        let segments = (try? FileManager.default.contentsOfDirectory(atPath: "/dev/shm")) ?? []
        for segment in segments where segment.hasPrefix(name) {
          try? FileManager.default.removeItem(atPath: "/dev/shm/\(segment)")
        }
      }
      return try await withProcess(program, ["-n", name, "-N", "-d", "1", "-f", "\(folder)/squid.conf"]) { process in
        try await process.waitForLine(containing: "Accepting HTTP Socket connections")
        // Squid writes this line a moment before it accepts connections.
        try await CurlTransport.with(environment: [:]) { transport in
          try await eventually("squid accepts connections") {
            do throws(HTTPTransportError) {
              _ = try await transport.send(CloudRequest(url: "http://127.0.0.1:\(port)/"))
              return true
            } catch {
              return error.code != .refused
            }
          }
        }
        return try await body(port)
      }
    }
  }

  private static func configuration(port: UInt16, folder: String) -> String {
    """
    http_port 127.0.0.1:\(port)
    pid_filename \(folder)/squid.pid
    cache_log stdio:\(folder)/cache.log
    access_log none
    cache deny all
    cache_mem 8 MB
    coredump_dir \(folder)
    hosts_file \(folder)/hosts
    netdb_filename none
    pinger_enable off
    shutdown_lifetime 0 seconds
    max_filedescriptors 1024
    forward_max_tries 1
    auth_param basic program \(authenticator) \(folder)/passwords
    auth_param basic children 2
    acl known proxy_auth REQUIRED
    acl denied dstdomain denied.example
    http_access deny denied
    http_access allow known
    http_access deny all

    """
  }
}
