import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite struct ExecListTests {
  @Test(
    "The program runs with its arguments and the environment of the agent",
    arguments: [#"provider=exec command="/bin/list --role 'job server'""#, "exec=/bin/list --role 'job server'"])
  func command(entry: String) async throws {
    let commands = ScriptedCommandRunner { _ throws(CommandError) in "10.0.0.1 10.0.0.2" }
    let lookup = ProviderLookup(environment: ["PATH": "/bin"], commands: commands)
    let pages = try await lookup.run(entry, ScriptedTransport())
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.2"])
    #expect(pages.first?.origin == "the output of /bin/list")
    let command = try #require(commands.received.first)
    #expect(command.program == "/bin/list")
    #expect(command.arguments == ["--role", "job server"])
    #expect(command.environment == ["PATH": "/bin"])
  }

  @Test("The error for a program that fails contains its exit code and its last output")
  func failure() async throws {
    let commands = ScriptedCommandRunner { command throws(CommandError) in
      throw CommandError(program: command.program, reason: .exited(code: 3), stderrTail: "no such role")
    }
    let error = try #require(await ProviderLookup(commands: commands).failure("exec=list"))
    #expect(error.message == "list exited with code 3: no such role")
  }

  @Test("The login of a proxy is masked if the program quotes it", arguments: ["HTTPS_PROXY", "all_proxy"])
  func proxyLogin(variable: String) async throws {
    let url = "http://list:P@ssw0rd#1@gate:3128"
    let commands = ScriptedCommandRunner { command throws(CommandError) in
      throw CommandError(program: command.program, reason: .exited(code: 5), stderrTail: "no ssw0rd in \(url)")
    }
    let report = try await ProviderLookup(environment: [variable: url], commands: commands).report("exec=list")
    #expect(report.error?.message == "list exited with code 5: no <secret> in http://<secret>@gate:3128")
  }

  @Test("A command without a program or with an open quote is an error", arguments: ["exec=", "exec=/bin/list 'a"])
  func invalidCommand(entry: String) async throws {
    let error = try #require(await ProviderLookup().failure(entry))
    #expect(error.code == .configuration)
    #expect(error.message.contains("command"))
  }
}
