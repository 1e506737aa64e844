import Foundation
import JoinDiscovery
import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("Running programs", .realTime)
struct LocalCommandRunnerTests {
  private static let path = ["PATH": "/usr/bin:/bin"]

  /// A shell script. Its arguments are in `$@`.
  private func shell(
    _ script: String, _ arguments: [String] = [], environment: [String: String] = path,
    timeout: Duration = .seconds(60)
  ) -> Command {
    Command(program: "sh", arguments: ["-c", script, "sh"] + arguments, environment: environment, timeout: timeout)
  }

  private func output(_ command: Command) async throws -> String {
    String(decoding: try await LocalCommandRunner().run(command), as: UTF8.self)
  }

  private func error(of command: Command) async -> CommandError? {
    do throws(CommandError) {
      _ = try await LocalCommandRunner().run(command)
      return nil
    } catch {
      return error
    }
  }

  @Test("Arguments, variables and output are passed unchanged, and standard input is empty")
  func passing() async throws {
    let command = Command(
      program: "/bin/sh", arguments: ["-c", "cat; printf '%s|%s|%s' \"$1\" \"$WORD\" \"$HOME\"", "x", "a b $c 'd'"],
      environment: ["WORD": "é\n"])
    #expect(try await output(command) == "a b $c 'd'|é\n|")
  }

  @Test("Output may be larger than the buffer of a pipe")
  func largeOutput() async throws {
    #expect(try await output(shell("head -c 700000 /dev/zero")).utf8.count == 700_000)
  }

  @Test("A program is looked up in the PATH of its command, without relative folders")
  func path() async throws {
    #expect(try await output(shell("echo found")) == "found\n")
    let error = try #require(await error(of: shell("true", environment: ["PATH": "bin:.:/nowhere"])))
    #expect(error.reason == .notFound)
    #expect(error.description == "sh was not found in PATH")
  }

  @Test("Possible secrets from the arguments are masked in standard error")
  func secretArguments() async throws {
    let command = shell("echo $@ >&2; exit 1", ["--token=canary1", "-k", "canary2", "-pcanary3"])
    // One placeholder replaces the adjacent values `canary2` and `-pcanary3`.
    #expect(await error(of: command)?.stderrTail == "--token=<secret> -k <secret>")
  }

  @Test("Plain words from the arguments are not masked in standard error")
  func plainArguments() async throws {
    let words = ["--region", "eu-central-1", "get-token", "--cluster-name=production", "--profile", "deploy"]
    let command = shell("echo $@ >&2; exit 1", words)
    #expect(await error(of: command)?.stderrTail == words.joined(separator: " "))
  }

  @Test(
    "A value from the arguments is masked if its name suggests a secret, or if it has a digit but no name",
    arguments: [
      ["--password", "canary"], ["-password", "canary"], ["-password=canary"], ["PASS=canary"], ["canary2"],
    ])
  func plainPassword(arguments: [String]) async throws {
    // The script is an argument, so text that it contains would be masked. The output is therefore in a variable.
    let command = shell(
      "echo \"$OUTPUT\" >&2; exit 1", arguments, environment: ["OUTPUT": "bad login canary, canary2"])
    #expect(await error(of: command)?.stderrTail.contains("<secret>") == true)
  }

  @Test(
    "Standard error is shown without passwords and words that look like tokens",
    arguments: [
      ("got eyJhbGciOiJSUzI1NiJ9.rest", "got <secret>.rest"), ("key AKIA7CANARYEXAMPLE00", "key <secret>"),
      ("at https://me:canary@host/x", "at https://<secret>@host/x"),
      ("no file /srv/folder2/credentials.json", "no file /srv/folder2/credentials.json"),
      ("at https://me:can/ary@host/x", "at https://<secret>@host/x"),
      ("open /session/9f8e7d6c5b4a3928", "open <secret>"),
      ("+ curl -u me:canary --token canary x", "+ curl -u <secret> --token <secret> x"),
      ("VAULT_TOKEN='can ary' vault login", "VAULT_TOKEN=<secret> vault login"),
      ("curl --user me:canary x", "curl --user <secret> x"), ("Password: canary", "Password: <secret>"),
      ("Authorization: Basic canary", "Authorization: Basic <secret>"),
      (#"{"Authorization": "Bearer canary"}"#, #"{"Authorization": "Bearer <secret>"#),
      ("aws_secret_access_key = canary", "aws_secret_access_key = <secret>"), ("api-key: canary7", "api-key: <secret>"),
      ("{'password': 'canary'}", "{'password': <secret>}"),
      (#"{\"password\": \"canary\"}"#, #"{\"password\": <secret>}"#),
      ("<password>canary</password>", "<password><secret></password>"), ("curl -ume:canary x", "curl -u<secret> x"),
      ("client_secret%3Dcanary", "client_secret%3D<secret>"), (#"password="a\"canary b" x"#, "password=<secret> x"),
      ("{\"password\": \"canary\"}", "{\"password\": <secret>}"), ("no token: expired", "no token: expired"),
      ("cannot fetch token: 400 Bad Request", "cannot fetch token: 400 Bad Request"),
      ("client.key: x509: malformed", "client.key: x509: malformed"), ("password=ab<cd", "password=<secret>"),
      ("no cluster eks-production-cluster-2", "no cluster eks-production-cluster-2"),
    ])
  func tokens(output: String, shown: String) async {
    let command = shell("echo \"$OUTPUT\" >&2; exit 1", environment: ["OUTPUT": output])
    #expect(await error(of: command)?.stderrTail == shown)
  }

  @Test("An error contains the program, its exit code and the end of its standard error")
  func exitCode() async throws {
    // `printf` assembles the message, because it would be masked if the script contained it as a whole.
    let error = try #require(
      await error(of: shell("echo hidden; seq 1 2000 >&2; printf '%s in %s' log first >&2; exit 7")))
    #expect(error.reason == .exited(code: 7))
    #expect(error.description.hasPrefix("sh exited with code 7: "))
    #expect(error.description.hasSuffix(" 2000 log in first"))
    #expect(error.stderrTail.count <= 200)
    #expect(!error.description.contains("hidden"))
  }

  @Test("The error for a program that cannot be started contains the cause")
  func notStarted() async throws {
    #expect(await error(of: Command(program: "/no/such/program"))?.description == "/no/such/program does not exist")
    #expect(
      await error(of: Command(program: "/etc/passwd"))?.description
        == "/etc/passwd cannot be run by this user: permission denied")
    #expect(await error(of: Command(program: "/etc"))?.reason == .denied)
    try await withTemporaryFolder { folder in
      let script = Data("#!/no/such/interpreter\n".utf8)
      #expect(
        FileManager.default.createFile(atPath: "\(folder)/a", contents: script, attributes: [.posixPermissions: 0o700]))
      #expect(
        await error(of: Command(program: "\(folder)/a"))?.reason
          == .notStarted("its interpreter /no/such/interpreter is missing"))
    }
  }

  @Test("The error for a program that was killed contains the signal")
  func killed() async throws {
    #expect(await error(of: shell("kill -9 $$"))?.reason == .killed(signal: 9))
  }

  @Test("A program is killed at its deadline, and the error contains its standard error")
  func timeout() async throws {
    let command = shell("printf 'wait for %s' 'a browser' >&2; sleep 600", timeout: .milliseconds(500))
    let error = try #require(await error(of: command))
    #expect(error.description == "sh timed out after 500ms: wait for a browser")
  }

  @Test("A program is killed if it writes too much")
  func tooMuchOutput() async throws {
    var command = shell("yes")
    command.outputLimit = 100_000
    #expect(await error(of: command)?.reason == .tooMuchOutput(limit: 100_000))
  }

  @Test(
    "The processes that a program leaves behind are killed, whether or not they keep its output open",
    arguments: ["sleep 600", "sleep 600 >/dev/null 2>&1", "yes >&2"], [0, 3])
  func backgroundProcess(child: String, code: Int) async throws {
    try await withTemporaryFolder { folder in
      let script = "trap '' TERM HUP; \(child) & echo $! >'\(folder)/id'; exit \(code)"
      let error = try await withDeadline(for: "the end of the program") { await self.error(of: shell(script)) }
      #expect(error?.reason == (code == 0 ? nil : .exited(code: 3)))
      let id = try String(contentsOfFile: "\(folder)/id", encoding: .utf8).dropLast()
      try await waitForEnd(ofChild: try #require(Int32(id)))
    }
  }

  @Test("A program that closes its output runs to its end")
  func closedOutput() async {
    #expect(await error(of: shell("exec >&- 2>&-; seq 200000 >/dev/null; exit 5"))?.reason == .exited(code: 5))
  }

  @Test("A program gets a variable whose name begins with a digit")
  func variableNames() async throws {
    #expect(try await output(Command(program: "/usr/bin/env", environment: ["3SCALE": "80"])) == "3SCALE=80\n")
  }

  @Test("The error for a variable that no program can have does not show its value")
  func invalidVariable() async {
    let error = await error(of: shell("true", environment: ["TOKEN": "canary\0x"]))
    #expect(error?.description == "sh cannot be started: Invalid argument")
  }

  @Test("Cancelling the task kills the program and its children")
  func cancellation() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "dkron-command-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let fifo = "\(folder)/ready"
    mkfifo(fifo, 0o600)
    let script = "sleep 600 & echo $$ $! >'\(fifo)'; wait"
    let task = Task { await self.error(of: shell(script)) }
    // Opening the pipe blocks until the script opens it, too, so another process does that.
    let ids = try await runChildProcess("cat", arguments: [fifo], environment: Self.path).output
      .split(whereSeparator: \.isWhitespace).compactMap { Int32($0) }
    #expect(ids.count == 2)
    task.cancel()
    #expect(await task.value?.reason == .cancelled)
    #expect(kill(ids[0], 0) == -1 && errno == ESRCH)
    try await waitForEnd(ofChild: ids[1])
  }

  @Test("A program that exceeds a limit is killed with the programs that it started, even if they ignore SIGTERM")
  func children() async throws {
    let error = try #require(await error(of: shell("trap '' TERM; sleep 600 & echo $! >&2; yes")))
    #expect(error.reason == .tooMuchOutput(limit: 1 << 20))
    try await waitForEnd(ofChild: try #require(Int32(error.stderrTail)))
  }

  /// Waits until a process has ended that was killed with its parent. It may remain as a zombie.
  private func waitForEnd(ofChild id: Int32) async throws {
    try await eventually("the child has ended") {
      guard let state = try? String(contentsOfFile: "/proc/\(id)/stat", encoding: .utf8) else { return true }
      return ["Z", "X"].contains(state.split(separator: " ")[2])
    }
  }

  @Test("A task that is already cancelled starts no program")
  func cancelledTask() async {
    let task = Task {
      await suspendUntilCancelled()
      return await error(of: shell("echo started"))
    }
    task.cancel()
    #expect(await task.value?.reason == .cancelled)
  }

  @Test("A program inherits no open files")
  func descriptors() async throws {
    // Some libraries open files without O_CLOEXEC.
    let descriptor = open("/dev/null", O_RDONLY)
    defer { close(descriptor) }
    let inherited = try await output(shell("ls /proc/self/fd")).split(whereSeparator: \.isWhitespace)
    // The last one is the folder that ls reads.
    #expect(inherited == ["0", "1", "2", "3"])
  }

  @Test("Printing a command shows no arguments and variables")
  func printing() {
    let command = Command(program: "login", arguments: ["canary"], environment: ["TOKEN": "canary"])
    var dumped = ""
    dump(command, to: &dumped)
    #expect(!"\(command) \(String(reflecting: command)) \(dumped)".contains("canary"))
  }
}
