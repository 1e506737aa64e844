import FoundationEssentials
import Glibc

/// Messages for the user, on standard error.
enum Console {
  static func log(_ line: String) {
    let bytes = Array("\(line)\n".utf8)
    _ = bytes.withUnsafeBytes { write(STDERR_FILENO, $0.baseAddress, $0.count) }
  }

  static func exitWithUsage(_ arguments: String) -> Never {
    Console.log("usage: simulate \(arguments)")
    exit(64)
  }

  /// Describes the peak memory use of this process so far.
  static func peakMemory() -> String {
    let status = (try? String(contentsOfFile: "/proc/self/status", encoding: .utf8)) ?? ""
    let line = status.split(separator: "\n").first { $0.hasPrefix("VmHWM:") }
    let kilobytes = line.flatMap { $0.split(whereSeparator: \.isWhitespace).dropFirst().first }.flatMap { Int($0) }
    return "peak memory \((kilobytes ?? 0) / 1024) MB"
  }
}
