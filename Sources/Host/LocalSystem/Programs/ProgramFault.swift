internal import Glibc
internal import JoinPrimitives

/// Reasons why a program cannot work that its exit code or the system's error does not show.
enum ProgramFault {
  /// The program asks a person. An agent has nobody to answer, and a command must find what the agent would.
  static let needsTerminal = Explanation(
    "it needs a terminal, which a lookup cannot give it",
    remedy: "log in beforehand, or use a program that asks no questions")
  static let windowsLineEnds = Explanation(
    "it has Windows line ends (CRLF)", remedy: "save it with Unix line ends, for example with dos2unix")

  /// The number of bytes in which the kernel looks for the interpreter.
  private static let headSize: Int = 256

  /// Returns why the kernel has refused to run a file with this error; nil if the file does not exist or does not
  /// show it. Blocks the thread.
  static func find(in path: String, after code: Int32) -> Explanation? {
    guard let head = head(of: path) else { return nil }
    if head.starts(with: "\u{7F}ELF".utf8) {
      guard code == ENOENT else { return nil }
      return Explanation(
        "its interpreter, the loader of its C library, is missing", remedy: "use a build for this system")
    }
    guard head.starts(with: "#!".utf8) else {
      let hasMark: Bool = [[0xEF, 0xBB, 0xBF], [0xFF, 0xFE], [0xFE, 0xFF]].contains { head.starts(with: $0) }
      return hasMark
        ? Explanation("it begins with a byte order mark", remedy: "save it as UTF-8 without one")
        : Explanation(
          "its first line names no interpreter", remedy: "begin a script with a line such as #!/bin/sh")
    }
    if hasWindowsLineEnd(head) { return windowsLineEnds }
    // The rest of the line may contain a secret.
    let name: ArraySlice<UInt8> = head.dropFirst(2).drop(while: " \t".utf8.contains).prefix { $0 > UInt8(ascii: " ") }
    let interpreter = String(decoding: name, as: UTF8.self)
    let problem: String = access(interpreter, F_OK) == 0 ? "cannot be run" : "is missing"
    return Explanation(
      "its interpreter \(interpreter[...].excerpt()) \(problem)",
      remedy: "install the interpreter, or correct the first line of the script")
  }

  /// Returns why a program has failed with this standard error; nil if that speaks for itself. Blocks the thread.
  static func find(in path: String, errors: [UInt8]) -> Explanation? {
    // `env` and shells start, and then take the carriage return for a part of a name or an option.
    let showsReturn: Bool = errors.contains(UInt8(ascii: "\r")) || errors.contains(#"\r"#.utf8)
    return showsReturn && head(of: path).map(hasWindowsLineEnd) == true ? windowsLineEnds : nil
  }

  private static func hasWindowsLineEnd(_ head: [UInt8]) -> Bool {
    head.starts(with: "#!".utf8) && head.prefix { $0 != UInt8(ascii: "\n") }.last == UInt8(ascii: "\r")
  }

  private static func head(of path: String) -> [UInt8]? {
    let descriptor: Int32 = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: headSize)
    let count: Int = read(descriptor, &bytes, headSize)
    return count < 0 ? nil : Array(bytes[..<count])
  }
}
