import JoinDiscovery
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@Suite("Commands and URLs in shown entries")
struct ShownEntriesTests {
  @Test(
    "A command is shown as its program, and a URL without its user and query",
    arguments: [
      ("exec=/usr/bin/list", "provider=exec command=/usr/bin/list"),
      ("exec=curl -H 'X-Api: canary' https://a.example", #"provider=exec command="curl …""#),
      ("exec='curl -u canary'", #"provider=exec command="curl …""#),
      ("exec=VAULT=canary list", #"provider=exec command="VAULT …""#),
      ("exec=https://canary@a.example", #"provider=exec command="https …""#),
      (#"provider=exec comand="list canary""#, #"provider=exec comand="list …""#),
      (#"provider=http url="https://a.example/b?token=canary""#, "provider=http url=https://a.example/b?…"),
      ("provider=http url=a.example/b?canary", "provider=http url=a.example/b?…"),
      ("provider=http url=https://a.example/b#canary", "provider=http url=https://a.example/b#…"),
      ("provider=consul url=canary@a.example", "provider=consul url=<secret>@a.example"),
      ("provider=aws tag_value=me@web-?", "provider=aws tag_value=me@web-?"),
    ])
  func shown(entry: String, expected: String) throws {
    #expect(try JoinEntry.parse(entry).redacted(using: BuiltinProviders.registry) == expected)
  }

  @Test(
    "An error shows neither the arguments of a command nor the user and query of a URL",
    arguments: [
      "exec=list ‘x’ canary=1", "a.example/list#canary", "http://a.example/{{ GetPrivateIP }}?canary",
      "provider=vsphere host=canary@vc tag_name=a category_name=b user=u password=p",
      "provider=file file=https://canary@a.example/list", "exec=list --id canary:x:y",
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
