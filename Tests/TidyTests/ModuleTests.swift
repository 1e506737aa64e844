import Foundation
import Testing

@Suite("Modules")
struct ModuleTests {
  /// Path prefixes of files whose results must depend only on their arguments, and not on clocks, files or threads.
  private static let purePaths = [
    "Sources/Support/JoinPrimitives/", "Sources/Gossip/GossipCore/", "Sources/Join/RetryJoin/Machine/",
  ]
  private static let systemModules: Set<String> = [
    "Dispatch", "FoundationEssentials", "Glibc", "Logging", "Synchronization",
  ]
  private static let exceptions: [String: Set<String>] = [
    // The logarithm.
    "Sources/Gossip/GossipCore/Membership/Suspicion.swift": ["Glibc"],
    "Sources/Gossip/GossipCore/Node/GossipTiming.swift": ["Glibc"],
    // Only the texts of suggested commands depend on these.
    "Sources/Support/JoinPrimitives/ProgramName.swift": ["Synchronization"],
    "Sources/Support/JoinPrimitives/SuggestedCommand.swift": ["Synchronization"],
    // Decodes UTF-16.
    "Sources/Support/JoinPrimitives/SavedText.swift": ["FoundationEssentials"],
    // Converts the address structures of the C library.
    "Sources/Support/JoinPrimitives/IPAddress+Socket.swift": ["Glibc"],
  ]

  /// The folders of `Sources`, each with the others that it may import.
  private static let folders: [String: [String]] = [
    "Agent": ["Join", "Discovery", "Gossip", "Host", "Support"], "Join": ["Discovery", "Host", "Support"],
    "Gossip": ["Join", "Host", "Support"], "Discovery": ["Host", "Support"], "Host": ["Support"], "Support": [],
  ]

  @Test("Each target is in one of the known folders, and imports only the folders that its own may use")
  func layers() {
    let paths = Repository.files.map { $0.path.split(separator: "/").map(String.init) }.filter { $0[0] == "Sources" }
    let folderOfModule = Dictionary(paths.map { ($0[2], $0[1]) }) { first, _ in first }
    #expect(Set(folderOfModule.values) == Set(Self.folders.keys))
    let lines = Repository.swiftFiles(in: "Sources").flatMap { $0.lines(with: "import ") }.filter { line in
      let own = String(line.file.split(separator: "/")[1])
      guard let imported = folderOfModule[Self.module(importedBy: line)] else { return false }
      return imported != own && Self.folders[own]?.contains(imported) != true
    }
    expectNone(lines, "see docs/internals/architecture.md")
  }

  private static func module(importedBy line: Repository.Line) -> String {
    String(line.code.firstMatch(of: /^ *(?:@\w+ )*(?:\w+ )?import (?:\w+ )?(\w+)/)?.1 ?? "")
  }

  @Test("The state machines import nothing that reaches clocks, files or threads", arguments: purePaths)
  func pureImports(path: String) {
    let files = Repository.swiftFiles(in: "Sources").filter { $0.path.hasPrefix(path) }
    #expect(!files.isEmpty)
    let lines = files.flatMap { file in
      let banned = Self.systemModules.subtracting(Self.exceptions[file.path] ?? [])
      return file.lines(with: "import ").filter { banned.contains(Self.module(importedBy: $0)) }
    }
    expectNone(lines, "pass the time or the data as an argument instead")
  }
}
