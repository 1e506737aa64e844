import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import CloudHTTP
@testable import JoinProviders

/// Tests the remedies for files, programs and sockets on this machine.
@Suite struct LocalRemedyTests {
  private static let triton = "provider=triton account=ops url=https://cloudapi.example key_id=\(FakeTriton.keyID)"

  @Test(
    "The remedy for capath follows the system's error",
    arguments: [
      (nil, "use cacert for a file"), (.notFound, "correct capath"), (.denied, "enter its folders"),
      (.folder, "put them there"), (.brokenLink, "repair the link"),
    ] as [(FileError.Reason?, String)])
  func certificateFolder(reason: FileError.Reason?, remedy: String) async throws {
    let files = InMemoryFiles(["/nowhere/issuers": "roots"])
    if let reason { files.fail("/nowhere/issuers", reason) }
    let error = try #require(
      await ProviderLookup(files: files).failure("provider=http url=https://a.example/ capath=/nowhere/issuers"))
    #expect(error.remedy.contains(remedy), "\(error)")
  }

  @Test(
    "A missing file is blamed on the variable that names it",
    arguments: [(triton, "TRITON_KEY_FILE"), ("provider=oci tag.a=b", "OCI_CONFIG_FILE")])
  func variable(entry: String, variable: String) async {
    let error = await ProviderLookup(environment: [variable: "/none"]).failure(entry)
    #expect(error?.remedy.hasSuffix("correct \(variable)") == true)
  }

  @Test(
    "A control character in a path is shown as text",
    arguments: [
      ("provider=file file=@env:FILE", ""), ("\(triton) key_file=@env:FILE", "no key"),
      ("provider=oci tag.a=b config_file=@env:FILE", "[other]"), ("provider=oci tag.a=b config_file=@env:FILE", "["),
      ("provider=os tag.a=b cloud=ops", "clouds: {}"), ("provider=os tag.a=b cloud=ops", "clouds: 1"),
      ("provider=os tag.a=b cloud=ops", "clouds: {ops: {username: u}}"), ("provider=exec command=@env:FILE", ""),
    ] as [(String, String)])
  func path(entry: String, content: String) async throws {
    let path = "/a\u{1B}c"
    let lookup = ProviderLookup(
      environment: ["FILE": path, "OS_CLIENT_CONFIG_FILE": path], files: InMemoryFiles([path: content]))
    let error = try #require(await lookup.failure(entry))
    #expect(error.message.contains(#"/a\u{1B}c"#), "\(error.message.debugDescription)")
  }

  @Test(
    "The remedy for an encrypted key is one that the provider supports",
    arguments: [
      ("\(triton) key_file=/key.pem", "remove it from the settings and load it into an SSH agent"),
      ("\(FakeOCI.entry) \(FakeOCI.apiKey)", "use a profile with pass_phrase"),
    ])
  func encryptedKey(entry: String, remedy: String) async throws {
    let files = InMemoryFiles(["/key.pem": try Fixture.text("triton/encrypted.pem")])
    #expect(await ProviderLookup(files: files).failure(entry)?.remedy.contains(remedy) == true)
  }

  @Test(
    "Only an SSH agent that refuses to sign may be locked",
    arguments: [SSHAgentError.Code.refused, .unreachable, .malformed])
  func sshAgent(code: SSHAgentError.Code) {
    #expect(
      DiscoveryError(SSHAgentError(code: code, message: "failure")).remedy.contains("unlock") == (code == .refused))
  }

  @Test(
    "A setting of Oracle Cloud that was not given is not blamed",
    arguments: [
      ("[ops]", "choose one of its profiles with profile="),
      ("\(FakeOCI.config.replacing("[ops]", with: ""))\nregion = us.ashburn", "correct it there, or add region="),
    ])
  func oracleProfile(config: String, remedy: String) async {
    let files = InMemoryFiles(["/config": config, "/key.pem": FakeOCI.privateKey])
    #expect(await ProviderLookup(files: files).failure("provider=oci tag.a=b config_file=/config")?.remedy == remedy)
  }

  @Test("Without a region, the remedy for a missing auth_url does not suggest another one")
  func missingAuthURL() async {
    let files = InMemoryFiles(["clouds.yaml": "clouds: {ops: {username: u}}"])
    #expect(await ProviderLookup(files: files).failure("provider=os tag.a=b cloud=ops")?.remedy == "add it there")
  }

  @Test(
    "An error for a list without addresses has a remedy",
    arguments: [
      ("\n", "check what should have written it; write [] for no hosts"), ("null\n", "check the list, and path="),
    ])
  func list(content: String, remedy: String) async {
    let lookup = ProviderLookup(files: InMemoryFiles(["/hosts": content]))
    #expect(await lookup.failure("provider=file file=/hosts")?.remedy == remedy)
  }

  @Test(
    "The remedy for a program follows its failure",
    arguments: [
      (CommandError.Reason.denied, "let this user run"), (.tooMuchOutput(limit: 1), "let it print only"),
      (.exited(code: 1), "run the program by hand"),
    ])
  func program(reason: CommandError.Reason, remedy: String) async {
    let commands = ScriptedCommandRunner { _ throws(CommandError) in throw CommandError(program: "list", reason: reason)
    }
    #expect(await ProviderLookup(commands: commands).failure("exec=list")?.remedy.hasPrefix(remedy) == true)
  }

  @Test(
    "The remedy for a multicast query that cannot be sent follows the system's error",
    arguments: [
      (.notSent("Network is unreachable", isForbidden: false), "network interfaces"),
      (.notSent("Operation not permitted", isForbidden: true), "firewall"),
      (.shortage(.descriptors), "limit of open files"),
    ] as [(NameResolutionError.Reason, String)])
  func multicast(reason: NameResolutionError.Reason, remedy: String) async {
    let lookup = ProviderLookup(dns: ScriptedDNSClient(failure: reason))
    #expect(await lookup.failure("provider=mdns service=_dkron._tcp")?.remedy.contains(remedy) == true)
  }
}
