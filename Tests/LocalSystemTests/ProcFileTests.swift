import Foundation
import Testing

@testable import LocalSystem

@Suite("Tables of the kernel")
struct ProcFileTests {
  @Test("Lines stay whole across reads, and only blanks and tabs separate fields", arguments: ["", "\n"])
  func longTable(end: String) throws {
    let file = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    defer { try? FileManager.default.removeItem(at: file) }
    let rows = (0..<2000).map { ["\($0)", "a\u{A0}ä", "c"] as [Substring] }
    let lines = ["heading"] + rows.map { "\($0[0])\t\($0[1])   \($0[2]) " }
    try Data((lines.joined(separator: "\n") + end).utf8).write(to: file)
    #expect(ProcFile.fields(of: file.path, count: 3) == rows)
    #expect(ProcFile.fields(of: file.path, count: 3) { $0.starts(with: "1999".utf8) } == [rows[1999]])
    #expect(ProcFile.leadingRows(of: file.path, count: 3) { ["0", "9", "900"].contains($0[0]) } == [rows[0], rows[9]])
  }
}
