import Foundation
import Testing

@Suite("Modules")
struct ModuleTests {
  /// Path prefixes of files whose results must depend only on their arguments, and not on clocks, files or threads.
  private static let purePaths = [
    "Sources/Support/JoinPrimitives/", "Sources/Gossip/GossipCore/", "Sources/Join/RetryJoin/RetryJoinStateMachine",
  ]
  private static let systemModules: Set<String> = [
    "Dispatch", "FoundationEssentials", "Glibc", "Logging", "Musl", "Synchronization",
  ]
  private static let exceptions: [String: Set<String>] = [
    // The logarithm.
    "Sources/Gossip/GossipCore/Membership/Suspicion.swift": ["Glibc"],
    "Sources/Gossip/GossipCore/Node/GossipTiming.swift": ["Glibc"],
    // Converts the address structures of the C library.
    "Sources/Support/JoinPrimitives/IPAddress+Socket.swift": ["Glibc", "Musl"],
  ]

  @Test("The state machines import nothing that reaches clocks, files or threads", arguments: purePaths)
  func pureImports(path: String) {
    let files = Repository.swiftFiles(in: "Sources").filter { $0.path.hasPrefix(path) }
    #expect(!files.isEmpty)
    let lines = files.flatMap { file in
      let banned = Self.systemModules.subtracting(Self.exceptions[file.path] ?? [])
      return file.lines(with: "import ").filter { line in
        let module = line.code.firstMatch(of: /^ *(?:@\w+ )*(?:\w+ )?import (?:\w+ )?(\w+)/)?.1
        return banned.contains(String(module ?? ""))
      }
    }
    expectNone(lines, "pass the time or the data as an argument instead")
  }
}
