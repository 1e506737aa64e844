import CloudHTTP
import FoundationEssentials
import JoinTestKit
import NIOCore
import NIOPosix
import Testing

@Suite(.realTime) struct SSHAgentSocketTests {
  /// The request for the public keys of an agent.
  private let keysRequest: [UInt8] = [11]

  /// Sends a request to a socket that returns `chunks`, and then closes the connection unless `closes` is false.
  private func exchange(chunks: [[UInt8]], closes: Bool = true) async throws -> Result<[UInt8], SSHAgentError> {
    let path = FileManager.default.temporaryDirectory.appending(path: "agent-\(UUID().uuidString.prefix(8))").path
    defer { try? FileManager.default.removeItem(atPath: path) }
    let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .bind(unixDomainSocketPath: path) { channel in
        channel.eventLoop.makeCompletedFuture {
          try NIOAsyncChannel<ByteBuffer, ByteBuffer>.accepting(channel)
        }
      }
    return await withTaskGroup(of: Void.self) { group in
      group.addTask {
        try? await listener.executeThenClose { connections in
          for try await connection in connections {
            try? await connection.executeThenClose { inbound, outbound in
              var requests = inbound.makeAsyncIterator()
              _ = try await requests.next()
              for chunk in chunks { try await outbound.write(ByteBuffer(bytes: chunk)) }
              if !closes { _ = try await requests.next() }
            }
          }
        }
      }
      defer { group.cancelAll() }
      // If the connection stays open, the test has to wait for the deadline, so it must be short.
      let agent = SSHAgentSocket(path: path, timeout: closes ? .seconds(20) : .milliseconds(50))
      do throws(SSHAgentError) {
        return .success(try await agent.exchange(keysRequest))
      } catch {
        return .failure(error)
      }
    }
  }

  @Test(
    "A response may arrive in several chunks",
    arguments: [
      // The length in four bytes, then the response.
      [[0, 0, 0, 3, 12, 1, 2]], [[0, 0], [0, 3, 12], [1], [2]],
      // Bytes after the response are ignored.
      [[0, 0, 0, 3, 12, 1, 2, 99]],
    ] as [[[UInt8]]])
  func chunks(chunks: [[UInt8]]) async throws {
    #expect(try await exchange(chunks: chunks).get() == [12, 1, 2])
  }

  @Test(
    "An incomplete, empty or oversized response is an error",
    arguments: [
      ([], SSHAgentError.Code.unreachable), ([[0, 0, 0, 9, 12]], .unreachable), ([[0, 0, 0, 0]], .malformed),
      ([[0x7F, 0, 0, 0]], .malformed),
    ] as [([[UInt8]], SSHAgentError.Code)])
  func invalidResponses(chunks: [[UInt8]], code: SSHAgentError.Code) async throws {
    let result = try await exchange(chunks: chunks)
    let error = #expect(throws: SSHAgentError.self) { try result.get() }
    #expect(error?.code == code)
  }

  @Test("If the response stays incomplete, the exchange fails at its deadline")
  func timeout() async throws {
    let result = try await exchange(chunks: [[0, 0, 0, 9, 12]], closes: false)
    let error = #expect(throws: SSHAgentError.self) { try result.get() }
    #expect(error?.code == .unreachable)
  }

  @Test("The error for a missing socket contains its path")
  func missingSocket() async throws {
    let error = await #expect(throws: SSHAgentError.self) {
      try await SSHAgentSocket(path: "/nowhere/agent").exchange(keysRequest)
    }
    #expect(error?.message == "the SSH agent at /nowhere/agent does not answer: No such file or directory")
  }

  @Test("Cancelling the task ends an exchange at once")
  func cancellation() async throws {
    let path = FileManager.default.temporaryDirectory.appending(path: "agent-\(UUID().uuidString.prefix(8))").path
    defer { try? FileManager.default.removeItem(atPath: path) }
    let isConnected = AwaitableValue(false)
    let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .childChannelInitializer { channel in
        isConnected.change { $0 = true }
        return channel.eventLoop.makeSucceededVoidFuture()
      }
      .bind(unixDomainSocketPath: path).get()
    let task = Task { try await SSHAgentSocket(path: path, timeout: .seconds(600)).exchange(keysRequest) }
    try await withDeadline(for: "a cancelled exchange") {
      try await isConnected.waitUntil { $0 }
      task.cancel()
      let error = await #expect(throws: SSHAgentError.self) { try await task.value }
      #expect(error?.code == .cancelled)
    }
    try await listener.close()
  }
}
