import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import DkronAgent

@Suite("Messages for systemd", .realTime)
struct SystemdNotifierTests {
  @Test("Without systemd, there is no notifier", arguments: [[:], ["NOTIFY_SOCKET": ""]])
  func withoutSystemd(_ variables: [String: String]) {
    #expect(SystemdNotifier(Environment(variables)) == nil)
  }

  @Test("READY is sent once, and a reload is reported only after it")
  func order() async throws {
    try await withTemporaryFolder { folder in
      let socket = try NotifySocket(path: "\(folder)/notify")
      let notifier = try #require(SystemdNotifier(["NOTIFY_SOCKET": socket.path]))
      await notifier.whileReloading { await notifier.send("STATUS=first") }
      await notifier.reportReady()
      await notifier.reportReady()
      await notifier.whileReloading { await notifier.send("STATUS=second") }
      let start = try await socket.messages(until: "READY")
      #expect(start == ["STATUS=first", "READY=1"])
      let reload = try await socket.messages(until: "READY")
      #expect(reload.count == 3)
      #expect(reload.first?.hasPrefix("RELOADING=1\nMONOTONIC_USEC=") == true)
      #expect(reload.dropFirst() == ["STATUS=second", "READY=1"])
    }
  }

  @Test("The socket of systemd can have a name without a file")
  func abstractSocket() async throws {
    let socket = try NotifySocket(path: "@dkron-test-\(UInt64.random(in: .min ... .max))")
    let notifier = try #require(SystemdNotifier(["NOTIFY_SOCKET": socket.path]))
    await notifier.reportReady()
    try await socket.messages(until: "READY=1")
  }
}
