import FoundationEssentials
import JoinSimulation

/// How the first seeds end. The file has a line with the seed and the ending for each that does not end right.
struct RecordedEndings {
  private struct BadLine: Error, CustomStringConvertible {
    let number: Int

    var description: String { "line \(number) is not a seed and an ending; restore the file from git" }
  }

  private static let seeds: Range<UInt64> = 0..<10_100

  private var wrong: [UInt64: String] = [:]

  init(file: String) throws {
    let lines = try String(contentsOfFile: file, encoding: .utf8).split(whereSeparator: \.isNewline)
    for (index, line) in lines.enumerated() {
      let words = line.split(separator: " ")
      guard words.count == 2, let seed = UInt64(words[0]) else { throw BadLine(number: index + 1) }
      wrong[seed] = String(words[1])
    }
  }

  /// Returns the ending of a seed; nil for one beyond those that are recorded.
  subscript(seed: UInt64) -> String? {
    Self.seeds.contains(seed) ? wrong[seed] ?? Comparison.Result.right.name : nil
  }

  mutating func record(_ ending: String, of seed: UInt64) {
    wrong[seed] = ending == Comparison.Result.right.name ? nil : ending
  }

  func write(to file: String) throws {
    let lines = wrong.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)\n" }
    try lines.joined().write(toFile: file, atomically: true, encoding: .utf8)
  }
}
