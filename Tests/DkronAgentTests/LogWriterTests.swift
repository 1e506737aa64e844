import AgentConfiguration
import DkronAgent
import Foundation
import Glibc
import JoinTestKit
import Testing

@Suite("The log writer", .realTime)
struct LogWriterTests {
  /// Returns lines of one kilobyte that begin with these numbers.
  private static func lines(_ numbers: Range<Int>) -> [String] {
    numbers.map { "\($0) " + String(repeating: "x", count: 1000) + "\n" }
  }

  /// Returns how many lines were written to a JSON log or reported as dropped. Returns nil if a line does not have the
  /// number that follows from the lines before it.
  private static func countLines(in text: String) -> Int? {
    var next = 0
    for line in text.split(separator: "\n") {
      if line.hasPrefix("\(next) ") {
        next += 1
      } else if line.contains("log lines dropped"), let count = line.split(separator: ":").last.map({ $0.dropLast() }) {
        next += Int(count) ?? 0
      } else {
        return nil
      }
    }
    return next
  }

  @Test("All lines are written in order, also to a non-blocking descriptor", arguments: [0, O_NONBLOCK])
  func order(_ flags: Int32) async throws {
    let pipe = try NamedPipe(writerFlags: flags)
    let writer = LogWriter(style: .text, descriptor: pipe.writer)
    // This is more than the pipe can hold, but less than the queue can.
    for line in Self.lines(0..<500) { writer.write(line) }
    try await eventually("the last line") { pipe.read().contains("\n499 ") }
    await writer.flush(within: Self.timeout)
    #expect(pipe.read() == Self.lines(0..<500).joined())
  }

  @Test("If the queue is full, lines are dropped, and a warning in their place contains their number")
  func fullQueue() async throws {
    let pipe = try NamedPipe()
    let writer = LogWriter(style: LogStyle(.json), descriptor: pipe.writer)
    for line in Self.lines(0..<5000) { writer.write(line) }
    try await eventually("5000 lines or their number") {
      let text = pipe.read()
      return text.hasSuffix("\n") && Self.countLines(in: text) == 5000
    }
    #expect(pipe.read().contains(#""level":"warn","message":"log lines dropped"#))
  }

  @Test("A line that is larger than the queue is dropped, but the next one is written")
  func longLine() async throws {
    let pipe = try NamedPipe()
    let writer = LogWriter(style: .text, descriptor: pipe.writer)
    writer.write(String(repeating: "x", count: 2 << 20))
    await writer.flush(within: Self.timeout)
    writer.write("next\n")
    await writer.flush(within: Self.timeout)
    #expect(pipe.read().hasSuffix(" count=1\nnext\n"))
  }

  @Test("Lines that are written while there is no reader are counted, and the next reader gets their number")
  func returningReader() async throws {
    signal(SIGPIPE, SIG_IGN)
    let pipe = try NamedPipe()
    let writer = LogWriter(style: .text, descriptor: pipe.writer)
    pipe.closeReader()
    for line in Self.lines(0..<3) { writer.write(line) }
    await writer.flush(within: Self.timeout)
    try pipe.openReader()
    writer.write("back\n")
    await writer.flush(within: Self.timeout)
    #expect(pipe.read().hasSuffix(" count=3\nback\n"))
  }

  private static let timeout = Duration.seconds(60)
}
