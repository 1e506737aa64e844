import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Callers, members and files that misbehave", .needsSerf, .needs("curl", "python3"), .needsNetworkNamespaces)
  struct Guards {
    @Test("With few descriptors and many idle connections, commands and health checks get an answer")
    func idleConnections() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await GossipAgent.run(on: network["me"], under: ["prlimit", "--nofile=256:256"]) { agent in
          // Every other client begins a request that it never completes. All of them wait until the agent closes.
          let script = """
            import socket
            clients = [socket.create_connection(("127.0.0.1", 8080)) for _ in range(100)]
            for _ in range(30):
                clients.append(socket.socket(socket.AF_UNIX))
                clients[-1].connect("\(agent.program.folder)/data/dkron.sock")
            for client in clients[::2]: client.send(b"GET /health HTTP/1.1\\r\\n")
            print("connected", flush=True)
            for client in clients:
                try: client.recv(1000)
                except ConnectionResetError: pass
            """
          try await withProcess("python3", ["-c", script], on: agent.host) { clients in
            try await clients.waitForLine(containing: "connected")
            #expect(try await agent.ask("health").status == .code(0))
            #expect(try await agent.get("/health").status == 200)
            try await clients.expectExit(.code(0))
          }
        }
      }
    }

    @Test("A request whose body is not valid HTTP gets status 400")
    func malformedBody() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await GossipAgent.run(on: network["me"]) { agent in
          let script = """
            import socket
            client = socket.socket(socket.AF_UNIX)
            client.connect("\(agent.program.folder)/data/dkron.sock")
            client.sendall(b"POST /v1/join HTTP/1.1\\r\\nHost: localhost\\r\\nTransfer-Encoding: chunked\\r\\n\\r\\nZZ\\r\\n")
            print(client.recv(1000))
            """
          try await withProcess("python3", ["-c", script], on: agent.host) { client in
            let response = try await client.waitForLine(containing: "HTTP/1.1 ")
            #expect(response.contains("HTTP/1.1 400 "))
          }
        }
      }
    }

    @Test("A foreign name and a proxy do not count as this machine, but may read the health")
    func access() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await GossipAgent.run(on: network["me"]) { agent in
          for (option, value) in [
            ("-H", "Host: rebound.example"), ("-H", "X-Forwarded-For: 10.0.0.9"), ("--interface", "127.0.0.6"),
          ] {
            for path in ["/", "/v1/members", "/v1/join", "/v1/sd"] {
              #expect(try await agent.get(path, option, value).status == 403, "\(path) \(value)")
            }
            #expect(try await agent.get("/health", option, value).status == 200)
          }
          let name = try await runTool("uname", ["-n"]).trimmingCharacters(in: .newlines)
          #expect(try await agent.get("/v1/members", "-H", "Host: \(name):8080").status == 200)
        }
      }
    }

    @Test("The name and tags of a member stay text in all outputs, and force-leave finds the name")
    func names() async throws {
      try await NetworkNamespaces.with("me", "other") { network in
        try await GossipAgent.run(on: network["me"], ["--profile", "local"]) { agent in
          try await agent.program.start(["members", "--watch", "--data-dir", "data"], on: agent.host) { watch in
            try await watch.waitForLine(containing: "NAME")
            let name = "Zoë's PC/50%"
            let options = ["-join=\(agent.host.address):8946", "-tag=note=\u{1B}[2J\u{9B}2J\u{202E}\u{7F}\nforged"]
            try await SerfAgent(name, on: network["other"], options: options).run { _ in
              _ = try await watch.waitForLine(containing: "note=[2J2J forged")
            }
            let outputs = [watch.output, try await agent.ask("members", "--json").output, agent.process.errors]
            let controls = outputs.joined().unicodeScalars.filter {
              "\u{1B}\u{9B}\u{202E}\u{7F}".unicodeScalars.contains($0)
            }
            #expect(controls.isEmpty)
            try await agent.waitFor(name, "failed")
            #expect(try await agent.ask("force-leave", name).output == "\(name) is marked as left.\n")
            try await agent.waitFor(name, "left")
          }
        }
      }
    }

    @Test(
      "The agent exits with the right code while a file in its data-dir hangs",
      arguments: [("join/me.json", "1", Int32(1)), ("keyring.json", "1", 1), ("keyring.json", "0", 75)])
    func hangingFile(name: String, attempts: String, code: Int32) async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write("", to: "data/join/other.json")
          try #require(mkfifo("\(program.folder)/data/\(name)", 0o600) == 0)
          let flags = [
            "--membership", "gossip", "--retry-max", attempts, "--retry-interval", "1s", "--retry-join",
            "provider=file file=missing",
          ]
          try await program.withAgent(flags, on: network["me"]) { try await $0.expectExit(.code(code)) }
        }
      }
    }
  }
}
