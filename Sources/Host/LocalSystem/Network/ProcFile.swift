internal import Glibc

/// Reads tables that the kernel provides under `/proc`.
enum ProcFile {
  /// Returns the fields of each line that has at least `count` of them. The file is read in pieces of whole lines, for
  /// as long as `isWanted` returns true for the last one.
  static func fields(
    of path: String, count: Int, while isWanted: (ArraySlice<UInt8>) -> Bool = { _ in true }
  ) -> [[Substring]] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return [] }
    defer { close(descriptor) }
    var content: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 16384)
    while true {
      let length = read(descriptor, &chunk, chunk.count)
      guard length > 0 else { break }
      content += chunk[..<length]
      guard isWanted(chunk[..<length]) else { break }
    }
    return String(decoding: content, as: UTF8.self).split(separator: "\n")
      .map { $0.split(whereSeparator: \.isWhitespace) }.filter { $0.count >= count }
  }
}
