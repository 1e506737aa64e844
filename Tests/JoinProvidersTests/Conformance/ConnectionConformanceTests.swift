import CloudHTTP
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

/// Tests how every provider reaches its service.
@Suite struct ConnectionConformanceTests {
  private static let cases = ConformanceCase.all.filter { $0.provider != "example" }
  private static let files = ["/ca": "roots", "/cert": "chain", "/client-key": "canary"]

  private func lookUp(
    _ testCase: ConformanceCase, options: String = "", variables: [String: String] = [:]
  ) async throws -> ConformanceLookup {
    var changed = testCase
    changed.entry += " \(options)"
    changed.files.merge(Self.files) { $1 }
    changed.environment = Environment(testCase.environment.variables.merging(variables) { $1 })
    return try await ConformanceLookup(FakeService(changed))
  }

  @Test("The TLS options apply to all requests, and the server name to those for the service", arguments: cases)
  func tls(_ testCase: ConformanceCase) async throws {
    let lookup = try await lookUp(testCase, options: "cacert=/ca cert=/cert key=/client-key tls_server_name=a.example")
    #expect(lookup.error == nil)
    for request in lookup.requests {
      let tls = request.tls
      #expect(
        [tls.rootsPEM, tls.certificatePEM, tls.privateKeyPEM] == ["roots", "chain", "canary"] && !tls.isInsecure)
      if testCase.nonPageResponse(request) == nil { #expect(tls.serverName == "a.example") }
      if request.url.contains(/oauth2|\/sts\./) { #expect(tls.serverName == nil, "\(request.url)") }
    }
  }

  @Test("insecure=true turns the check off, with a warning", arguments: cases)
  func insecure(_ testCase: ConformanceCase) async throws {
    let lookup = try await lookUp(testCase, options: "insecure=true")
    #expect(Set(lookup.requests.map(\.tls.isInsecure)) == [true])
    #expect(lookup.pages.contains { "\($0.warnings)".contains("is not checked") })
    #expect(try await lookUp(testCase).requests.allSatisfy { !$0.tls.isInsecure })
  }

  @Test(
    "The variables of the vendor turn the check off, unless the entry requires it",
    arguments: [
      (ConformanceCase.consul, "CONSUL_HTTP_SSL_VERIFY", "false"), (.nomad, "NOMAD_SKIP_VERIFY", "1"),
      (.triton, "TRITON_TLS_INSECURE", "1"), (.proxmox, "PROXMOX_VE_INSECURE", "true"),
      (.vsphere, "VSPHERE_ALLOW_UNVERIFIED_SSL", "true"), (.openStack, "OS_INSECURE", "true"),
    ])
  func insecureVariable(_ testCase: ConformanceCase, variable: String, value: String) async throws {
    for (options, isInsecure) in [("", true), ("insecure=false", false), ("cacert=/ca", false)] {
      let lookup = try await lookUp(testCase, options: options, variables: [variable: value])
      #expect(lookup.requests.last?.tls.isInsecure == isInsecure, "\(options)")
    }
  }

  @Test(
    "The variables of the vendor add trusted certificates",
    arguments: [
      (ConformanceCase.ec2, "AWS_CA_BUNDLE"), (.gce, "CLOUDSDK_CORE_CUSTOM_CA_CERTS_FILE"), (.linode, "LINODE_CA"),
      (.oci, "OCI_CLI_CERT_BUNDLE"),
    ])
  func additionalRoots(_ testCase: ConformanceCase, variable: String) async throws {
    #expect(try await lookUp(testCase, variables: [variable: "/ca"]).requests.last?.tls.additionalRootsPEM == "roots")
  }

  @Test(
    "A client certificate without its key causes a warning",
    arguments: [(ConformanceCase.consul, "CONSUL_CLIENT_CERT"), (.nomad, "NOMAD_CLIENT_KEY"), (.openStack, "OS_CERT")])
  func halfOfIdentity(_ testCase: ConformanceCase, variable: String) async throws {
    let lookup = try await lookUp(testCase, variables: [variable: "/cert"])
    #expect(lookup.pages.contains { "\($0.warnings)".contains("\(variable) is not used") })
  }

  @Test(
    "An endpoint may or may not contain the path of the API, or its scheme",
    arguments: [
      (ConformanceCase.consul, "url", "v1"), (.nomad, "url", "v1"), (.proxmox, "url", "api2/json"),
      (.digitalOcean, "endpoint", "v2"), (.linode, "endpoint", "v4"), (.gce, "endpoint", "compute/v1"),
      (.oci, "endpoint", "20160918"), (.scaleway, "url", "instance/v1"), (.vultr, "endpoint", "v2"),
      (.hetznerCloud, "endpoint", "v1"), (.softLayer, "endpoint", "rest/v3.1"), (.packet, "url", "metal/v1"),
      (.openStack, "compute_endpoint", "v2.1"),
    ])
  func apiPath(_ testCase: ConformanceCase, key: String, path: String) async throws {
    let entry = testCase.entry.replacing(try Regex(" \(key)=\\S+"), with: "")
    let root = "https://a.example/"
    var urls = ["https://a.example", root + path, "\(root)\(path)/", root + path.prefix { $0 != "/" }]
    if !["consul", "nomad", "os"].contains(testCase.name) { urls.append("a.example") }
    for url in urls {
      let service = FakeService(testCase) { _, request in
        let isValid =
          request.url.hasPrefix("\(root)\(path)/")
          && request.url.ranges(of: "/\(path.prefix { $0 != "/" })/").count == 1
        return isValid ? .normal : .custom(.text(404))
      }
      let lookup = ProviderLookup(environment: testCase.environment, files: InMemoryFiles(testCase.files))
      #expect(try await lookup.run("\(entry) \(key)=\(url)", service.transport).addresses == ["10.0.0.1"], "\(url)")
    }
  }

  @Test(
    "A tag cannot become the syntax of a selector", arguments: [ConformanceCase.hetznerCloud, .kubernetes],
    [#"tag.role="a) x (b""#, #"tag.role="a),x notin (b""#, "tag_key=role tag_value=a,b", "tag_key=!a tag_value=b"])
  func selector(_ testCase: ConformanceCase, option: String) async throws {
    var changed = testCase
    changed.entry = testCase.entry.replacing(/\stag\.role=\S+/, with: "")
    let lookup = try await lookUp(changed, options: option)
    #expect(lookup.error?.message.contains("is not a valid label") == true && lookup.requests.isEmpty)
  }
}
