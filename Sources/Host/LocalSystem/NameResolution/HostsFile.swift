internal import JoinPrimitives

/// The names and addresses in `/etc/hosts`.
///
/// Format: https://man7.org/linux/man-pages/man5/hosts.5.html
struct HostsFile {
  let text: String

  /// Reads the file of this machine, which counts as empty if that fails. Blocks the calling thread.
  static func read() -> HostsFile {
    HostsFile(text: String(decoding: (try? LocalFileSystem().read("/etc/hosts", limit: 1 << 20)) ?? [], as: UTF8.self))
  }

  /// Returns the addresses of a name in lower case. A dot at its end does not matter.
  func addresses(of name: String) -> [IPAddress] {
    let name: String = name.withoutFinalDot
    return text.split(whereSeparator: \.isNewline).compactMap { line in
      let words: [Substring] = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace)
      return words.dropFirst().contains { $0.lowercased() == name } ? IPAddress(words[0]) : nil
    }
  }
}
