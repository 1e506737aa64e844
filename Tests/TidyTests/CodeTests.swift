import Foundation
import Testing

@Suite("Code")
struct CodeTests {
  /// Code that must not occur in some folders.
  struct Ban: Sendable, CustomTestStringConvertible {
    let code: String
    let reason: String
    var folders = ["Sources"]
    /// Folders and files that are exceptions.
    var exceptions: [String] = []
    /// Lines that contain this string are allowed.
    var unless: String?

    var testDescription: String { code }
  }

  private static let agent = ["Sources/Agent/DkronAgent", "Sources/Agent/dkron"]
  private static let clocks =
    agent + ["Sources/Discovery/JoinDiscovery/Context/DiscoveryContext.swift", "Sources/Host/LocalSystem/NodeAddress"]
  /// Code that shows how other programs use the library.
  private static let examples = [
    "Sources/Join/PeerDiscovery/PeerDiscovery.docc", "Tests/PeerDiscoveryTests/HandshakeDriver.swift",
  ]
  private static let sourcesAndTests = ["Sources", "Tests"]

  // Code that is also banned in tests is written in two parts, so that this file does not contain it.
  static let bans = [
    Ban(code: "import Foundation", reason: "import FoundationEssentials instead", unless: "Essentials"),
    Ban(code: "try" + "!", reason: "throw an error instead of crashing", folders: sourcesAndTests),
    Ban(code: " as" + "! ", reason: "throw an error instead of crashing", folders: sourcesAndTests),
    Ban(code: "fatalError(", reason: "throw an error instead of crashing"),
    Ban(code: "TO" + "DO", reason: "unfinished work", folders: sourcesAndTests + ["scripts"]),
    Ban(code: "FIX" + "ME", reason: "unfinished work", folders: sourcesAndTests + ["scripts"]),
    Ban(
      code: "Task.sle" + "ep(", reason: "use the clock of the context", folders: sourcesAndTests, exceptions: examples),
    Ban(code: "Thread.sle" + "ep(", reason: "use the clock of the context", folders: sourcesAndTests),
    Ban(code: "usle" + "ep(", reason: "use the clock of the context", folders: sourcesAndTests),
    Ban(code: ".random(", reason: "use a seeded generator", exceptions: agent, unless: "Seed"),
    Ban(code: ".shuffled()", reason: "use a seeded generator", exceptions: agent),
    Ban(code: ".randomElement()", reason: "use a seeded generator", exceptions: agent),
    Ban(code: "SystemRandomNumberGenerator", reason: "use a seeded generator", exceptions: agent),
    Ban(code: "ContinuousClock.now", reason: "use the clock of the context", exceptions: clocks),
    Ban(code: "ContinuousClock().now", reason: "use the clock of the context", exceptions: clocks),
    Ban(code: "Date()", reason: "use the clock of the context", exceptions: clocks),
    Ban(
      code: " print(", reason: "only commands write to standard output", exceptions: ["Sources/Agent/dkron"] + examples),
    Ban(code: "String(format:", reason: "needs Foundation"),
    Ban(
      code: "@_exported", reason: "hides which module declares a name",
      exceptions: ["Sources/Join/PeerDiscovery/Exports.swift"]),
    Ban(code: "@_documentation(", reason: "make it `package`, or let the documentation show it"),
    Ban(code: "@available(*, deprecated", reason: "delete it, and give the upgrade step in the changelog"),
    Ban(code: "driver as? ", reason: "add the ability to DriverCapabilities", folders: ["Sources/Join"]),
    Ban(code: "driver is ", reason: "add the ability to DriverCapabilities", folders: ["Sources/Join"]),
    Ban(code: "@section(", reason: "install no hook"),
    Ban(code: "as? Gossip", reason: "let the driver adopt a protocol"),
    Ban(code: "as? SerfMembership", reason: "let the driver adopt a protocol"),
    Ban(code: "nonisolated(unsafe)", reason: "disables the check for data races"),
    Ban(code: "Mutex<(@", reason: "each access would wrap the function again; put it into a struct"),
    Ban(code: "Mutex<@", reason: "each access would wrap the function again; put it into a struct"),
    Ban(code: "Optional(\\(", reason: "users would read the word Optional"),
  ]

  @Test("Banned code does not occur", arguments: bans)
  func banned(_ ban: Ban) {
    let files = Repository.files.filter { file in
      file.isInside(ban.folders) && !file.isInside(ban.exceptions) && !ban.exceptions.contains(file.path)
    }
    let lines = files.flatMap { $0.lines(with: ban.code) }.filter { line in
      line.code.contains(ban.code) && !(ban.unless.map(line.code.contains) ?? false)
    }
    expectNone(lines, ban.reason)
  }

  @Test("No declaration names its type twice")
  func repeatedTypes() {
    let files = Repository.files.filter { $0.path.hasSuffix(".swift") }
    let lines = files.flatMap { $0.lines(with: " = ") }.filter { line in
      let sides = line.code.split(separator: "=", maxSplits: 1)
      guard sides.count == 2, sides[0].contains("let ") || sides[0].contains("var "),
        let colon = sides[0].firstIndex(of: ":")
      else { return false }
      let type = sides[0][colon...].dropFirst().dropLast()
      return sides[1].trimmingPrefix(" try").trimmingPrefix(" await").hasPrefix(type + "(")
    }
    expectNone(lines, "leave out the type of a local value, and write .init for a stored property")
  }

  @Test("No type has a name that ends with a vague word such as Manager or Helper")
  func typeNames() {
    let endings = ["Manager", "Helper", "Helpers", "Util", "Utils", "Utilities", "Data", "Info", "Handler"]
    let keywords: Set<Substring> = ["struct", "class", "enum", "actor", "protocol"]
    let lines = Repository.swiftFiles(in: "Sources", "Tests").flatMap(\.lines).filter { line in
      let words = line.code.split { !$0.isLetter && !$0.isNumber && $0 != "_" && $0 != "." }
      guard let index = words.firstIndex(where: keywords.contains), index + 1 < words.count,
        let ending = endings.first(where: { words[index + 1].hasSuffix($0) })
      else { return false }
      // Types that conform to a protocol such as `ChannelHandler` may have the same ending.
      return ending != "Handler" || !words[(index + 2)...].contains { $0.hasSuffix("Handler") }
    }
    expectNone(lines, "the name does not say what the type does")
  }
}
