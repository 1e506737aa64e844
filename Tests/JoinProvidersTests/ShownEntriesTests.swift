import JoinDiscovery
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@Suite("Commands and URLs in shown entries")
struct ShownEntriesTests {
  @Test(
    "A command is shown as its program, and a URL as its scheme, host and port",
    arguments: [
      ("exec=/usr/bin/list", "provider=exec command=/usr/bin/list"),
      ("exec=curl -H 'X-Api: canary' https://a.example", #"provider=exec command="curl …""#),
      ("exec='curl -u canary'", #"provider=exec command="curl …""#),
      ("exec=VAULT=canary list", #"provider=exec command="VAULT …""#),
      ("exec=https://canary@a.example", #"provider=exec command="https …""#),
      (#"provider=exec comand="list canary""#, #"provider=exec comand="list …""#),
      (#"provider=http url="https://a.example/b?token=canary""#, "provider=http url=https://a.example/…"),
      ("provider=http url=a.example/b?canary", "provider=http url=a.example/…"),
      ("provider=http url=https://a.example/b#canary", "provider=http url=https://a.example/…"),
      ("provider=http url=https://a.example:8443/s/canary/x", "provider=http url=https://a.example:8443/…"),
      ("provider=consul url=unix:///run/consul.sock", "provider=consul url=unix:///run/consul.sock"),
      ("provider=consul url=canary@a.example", "provider=consul url=<secret>@a.example"),
      ("provider=aws tag_value=me@web-?", "provider=aws tag_value=me@web-?"),
    ])
  func shown(entry: String, expected: String) throws {
    #expect(try JoinEntry.parse(entry).redacted(using: BuiltinProviders.registry) == expected)
  }

  @Test(
    "An error shows neither the arguments of a command nor the user, path and query of a URL",
    arguments: [
      "exec=list ‘x’ canary=1", "a.example/list#canary", "http://a.example/{{ GetPrivateIP }}?canary",
      "provider=vsphere host=canary@vc tag_name=a category_name=b user=u password=p",
      "provider=file file=https://canary@a.example/list", "exec=list --id canary:x:y",
      "https://a.example/canary", "a.example/canary", "a.example:80/canary", "a.example/bot1:canary/x",
      "provider=http url=ftp://a.example/canary", "provider=file file=https://a.example/canary",
      "provider=aws endpoint=https://a.example/canary use_dualstack=true region=eu-west-1",
    ])
  func errors(entry: String) async {
    let commands = ScriptedCommandRunner { command throws(CommandError) in command.arguments.last ?? "" }
    var text: String
    do {
      let report = try await ProviderLookup(commands: commands).report(entry)
      text = "\(report.entry): \(report.summary)"
      #expect(report.error != nil)
    } catch {
      text = "\(error)"
    }
    #expect(!text.contains("canary"), "\(text)")
  }

  @Test(
    "No report shows the path of a URL, even if the server repeats it",
    arguments: [
      "provider=http url=https://a.example/canary/x", "provider=hcloud api_token=t0 endpoint=https://a.example/canary",
      "provider=consul service=a", "provider=nomad service=a", "provider=k8s kubeconfig=/kube.yml",
      "provider=aws tag_key=a tag_value=b region=eu-west-1 access_key_id=AK secret_access_key=t0",
    ], [200, 302, 401, 404])
  func paths(entry: String, status: Int) async throws {
    let url = "https://a.example/canary"
    let kubeconfig = """
      current-context: c
      contexts: [{name: c, context: {cluster: c}}]
      clusters: [{name: c, cluster: {server: "\(url)"}}]
      """
    let lookup = ProviderLookup(
      environment: ["CONSUL_HTTP_ADDR": url, "NOMAD_ADDR": url, "AWS_ENDPOINT_URL": url],
      files: InMemoryFiles(["/kube.yml": kubeconfig]))
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      #expect(request.url.hasPrefix(url))
      return .text(status, headers: [("Location", url)], status == 200 ? "[]" : "no such page: \(request.url)")
    }
    let report = try await lookup.report(entry, transport)
    let text = "\(report.entry) \(report.summary) \(report.origin ?? "") \(report.warnings)"
    #expect(!transport.requests.isEmpty && !text.contains("canary"), "\(text)")
  }

  @Test("A token from the path of a list is masked in whatever the server says", arguments: [200, 403])
  func repeatedToken(status: Int) async throws {
    let transport = ScriptedTransport(.text(status, "canary0123456789!"))
    let report = try await ProviderLookup().report("provider=http url=https://a.example/s/canary0123456789", transport)
    #expect(report.error != nil && !report.summary.contains("canary"), "\(report.summary)")
  }

  @Test("Entries that differ only in their paths are two entries")
  func differentPaths() throws {
    let registry = BuiltinProviders.registry
    let entries = try ["a", "b"].map { try JoinEntry.parse("provider=http url=https://a.example/\($0)") }
      .numberingLookalikes(using: registry)
    #expect(Set(entries.map { $0.redacted(using: registry) }).count == 2)
    #expect(Set(entries.map { $0.identifyingText(using: registry, environment: [:]) }).count == 2)
  }

  @Test("Only different entries that look alike get their position")
  func numbers() throws {
    let texts = ["exec=list a", "10.0.0.1", "exec=list b", "exec=other a", "exec=other a"]
    let entries = try texts.map { try JoinEntry.parse($0) }.numberingLookalikes(using: BuiltinProviders.registry)
    let numbers = entries.map { $0.redacted(using: BuiltinProviders.registry).firstMatch(of: /entry (\d)/)?.1 }
    #expect(numbers == ["1", nil, "3", nil, nil])
  }

  @Test(
    "The error for a missing program shows no more than the entry", arguments: ["VAULT=canary list", "'list canary'"])
  func missingProgram(command: String) async throws {
    let commands = ScriptedCommandRunner { command throws(CommandError) in
      throw CommandError(program: command.program, reason: .notFound)
    }
    let error = try #require(await ProviderLookup(commands: commands).failure("exec=\(command)"))
    #expect(error.message.hasSuffix(" … was not found in PATH") && !error.message.contains("canary"))
  }
}
