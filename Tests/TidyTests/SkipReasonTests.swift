import Foundation
import Testing

@Suite("Reasons to skip a machine")
struct SkipReasonTests {
  @Test("Each reason that a release has recorded is still a string literal in the code that defines it")
  func released() {
    let records = Repository.files.filter { $0.isInside(["Tests/Releases"]) && $0.path.hasSuffix("/skipped.txt") }
    let lines = records.flatMap(\.lines).filter { !$0.text.isEmpty && !$0.text.hasPrefix("#") }
    #expect(!lines.isEmpty, "no skipped.txt in Tests/Releases has a reason")
    let sources = Repository.swiftFiles(in: "Sources/Discovery")
    let missing = lines.filter { line in
      let parts = line.text.components(separatedBy: ": ")
      guard parts.count == 2 else { return true }
      let path = "Sources/Discovery/\(parts[0])"
      let literal = "\"\(parts[1])\""
      let files = sources.filter { $0.isInside([path]) || $0.path == "\(path).swift" }
      return !files.flatMap { $0.lines(with: literal) }.contains { $0.code.contains(literal) }
    }
    expectNone(missing, "scripts may compare this reason; restore it, or correct the path if its code has moved")
  }
}
