import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import DkronAgent

@Suite("The mistakes that validate finds without a network")
struct OfflineLookupTests {
  private func error(of entry: String, variables: [String: String]) async throws -> String? {
    let files = InMemoryFiles([
      "/hosts": "seed.invalid\n10.0.0.1\n", "/broken.json": "[1,", "/kube": "clusters: [", "/bin/false": "",
    ])
    let environment = CommandEnvironment(variables: Environment(variables, hostName: "web"), files: files)
    return await OfflineLookup.error(of: try JoinEntry.parse(entry), in: environment)?.description
  }

  @Test(
    "An error before the first request or program is a mistake",
    arguments: [
      ("provider=consul service=a", ["CONSUL_HTTP_ADDR": "10.0.0.1:8500", "CONSUL_HTTP_TOKEN": "t"], "has no scheme"),
      ("provider=nomad service=a", ["NOMAD_ADDR": "10.0.0.1:4646", "NOMAD_TOKEN": "t"], "has no scheme"),
      ("provider=http url=https://a.invalid cacert=/missing", [:], "/missing"),
      ("provider=http url=https://a.invalid", ["HTTPS_PROXY": "ftp://proxy.invalid"], "HTTPS_PROXY"),
      ("provider=k8s kubeconfig=/kube", [:], "/kube"), ("provider=aws tag.a=b profile=missing", [:], "missing"),
      ("provider=file file=/missing", [:], "/missing"), ("provider=file file=/broken.json", [:], "/broken.json"),
      ("exec=/missing/program", [:], "does not exist"),
    ])
  func mistake(entry: String, variables: [String: String], cause: String) async throws {
    let error = try await error(of: entry, variables: variables)
    #expect(error?.contains(cause) == true, "\(error ?? "no error")")
  }

  @Test(
    "What needs the network or a program is left to the lookup",
    arguments: [
      "provider=consul service=a token=t url=http://10.0.0.1:8500", "provider=aws tag.a=b", "provider=gce tag_value=a",
      "provider=file file=/hosts", "exec=/bin/false", "provider=dns name=seed.invalid", "seed.invalid",
    ])
  func noMistake(entry: String) async throws {
    #expect(try await error(of: entry, variables: [:]) == nil)
  }
}
