import AgentConfiguration
import DkronAgent
import JoinTestKit
import Logging
import Synchronization
import Testing

@Suite("Log lines")
struct AgentLogHandlerTests {
  private final class Lines: Sendable {
    private let lines = Mutex<[String]>([])
    func append(_ line: String) { lines.withLock { $0.append(line) } }
    var all: [String] { lines.withLock { $0 } }
  }

  private func logged(_ format: LogFormat, level: LogLevel = .info, _ body: (Logger) -> Void) -> [String] {
    let lines = Lines()
    body(
      Logger(label: "test") { _ in
        AgentLogHandler(style: LogStyle(format), threshold: LogThreshold(level)) { lines.append($0) }
      })
    return lines.all
  }

  @Test("A text line has the time, level, event, subject, other fields and hint")
  func text() throws {
    let fields: Logger.Metadata = ["address": "a b", "hint": "rename", "name": "n", "other": "c | d"]
    let line = try #require(logged(.text) { $0.warning("name conflict", metadata: fields) }.first)
    #expect(line.hasSuffix(#" WARN  name conflict name=n address="a b" other="c | d" hint=rename"# + "\n"))
    #expect(line.prefix(2) == "20")
    #expect(line.contains("T") && line.contains("Z "))
  }

  @Test(
    "A text line has at most 400 characters, and only its long values are cut",
    arguments: ["a", "\"", "\u{1}", "é", "\n", "e\u{301}"], [300, 401, LongTests.size(5000, long: 100_000)])
  func length(character: String, count: Int) throws {
    let long = String(repeating: character, count: count)
    let fields: Logger.Metadata = ["entry": "\(long)", "cause": "\(long)", "hint": "add region="]
    let line = try #require(logged(.text) { $0.warning("lookup failed \(long)", metadata: fields) }.first)
    #expect((300...401).contains(line.unicodeScalars.count))
    #expect(line.contains(" cause=") && line.hasSuffix(#" hint="add region=""# + "\n"))
  }

  @Test("JSON lines and the level debug have the whole text")
  func wholeText() {
    let long = String(repeating: "a", count: 1000)
    let lines = logged(.json) { $0.warning("\(long)") } + logged(.text, level: .debug) { $0.debug("\(long)") }
    #expect(lines.map { $0.contains(long) } == [true, true])
  }

  @Test("A JSON line is one object, and a field cannot replace the time, level or message")
  func json() throws {
    let line = try #require(
      logged(.json) { $0.info("say \"hi\"\n", metadata: ["time": "x", "level": "x", "message": "x"]) }.first)
    #expect(line.contains("\"level\":\"info\""))
    #expect(line.contains("\"message\":\"say \\\"hi\\\"\\n\""))
    #expect(line.hasSuffix(#""field_level":"x","field_message":"x","field_time":"x"}"# + "\n"))
    #expect(line.count(where: \.isNewline) == 1)
  }

  @Test("Levels have the same names as in log-level", arguments: [LogFormat.text, .json])
  func levels(_ format: LogFormat) {
    let lines = logged(format, level: .trace) { logger in
      for level in Logger.Level.allCases { logger.log(level: level, "x") }
    }
    let words = ["trace", "debug", "info", "info", "warn", "error", "fatal"]
    for (line, word) in zip(lines, words) {
      #expect(line.contains(format == .json ? "\"level\":\"\(word)\"" : "Z \(word.uppercased()) "))
    }
    #expect(lines.count == words.count)
  }

  @Test("In JSON lines, integers, lists and objects keep their type, and other values are strings")
  func structure() throws {
    let line = try #require(
      logged(.json) {
        $0.info(
          "x", metadata: ["n": .stringConvertible(3), "list": ["a", ["k": "v\""]], "d": .stringConvertible(1.5)])
      }.first)
    #expect(line.hasSuffix(#""d":"1.5","list":["a",{"k":"v\""}],"n":3}"# + "\n"))
  }

  @Test("An event whose message and fields contain line breaks is still one line", arguments: [LogFormat.text, .json])
  func forgery(_ format: LogFormat) throws {
    let text = "a\n\u{85}\u{2028}2026-01-01 ERROR forged"
    let line = try #require(logged(format) { $0.info("\(text)", metadata: ["name": "\(text)"]) }.first)
    #expect(line.count(where: \.isNewline) == 1)
  }

  @Test("Events below the minimum level are not written")
  func level() {
    #expect(logged(.text) { $0.debug("quiet") }.isEmpty)
    #expect(logged(.text, level: .debug) { $0.debug("loud") }.count == 1)
  }
}
