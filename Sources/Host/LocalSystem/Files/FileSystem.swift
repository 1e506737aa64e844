import JoinPrimitives

/// Reads files, for example for providers and `@file:` references.
///
/// A lookup reads files on threads that may block, and stops waiting after a time limit.
package protocol FileSystem: Sendable {
  /// Reads a whole file. Throws if it has more than `limit` bytes. Blocks the calling thread until the file is read.
  func read(_ path: String, limit: Int) throws(FileError) -> [UInt8]
}

extension FileSystem {
  /// Reads a text file, and returns its UTF-8 bytes without the byte order mark. Converts UTF-16, which PowerShell
  /// writes. Does not validate UTF-8.
  package func readUTF8(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    SavedText.utf8(try read(path, limit: limit))
  }
}

/// The error thrown if a file cannot be read.
package struct FileError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The cause of the error.
  package enum Reason: Sendable, Equatable {
    /// The file does not exist.
    case notFound
    /// The user may not read the file.
    case denied
    /// The file has more than this number of bytes.
    case tooLarge(limit: Int)
    /// Reading took too long, for example from a FIFO without a writer or from an unreachable file server.
    case timedOut
    /// The path leads to a folder.
    case folder
    /// A symbolic link on the path leads nowhere.
    case brokenLink
    /// The symbolic links on the path form a loop.
    case loopOfLinks
    /// The path, or a name in it, is too long.
    case nameTooLong
    /// The file belongs to neither this user nor root.
    case foreignOwner
    /// This process has no descriptor for the file.
    case shortage(Shortage)
    /// Another error. The string is the system's error message.
    case other(String)
  }

  /// The path of the file.
  package let path: String
  /// The cause of the error.
  package let reason: Reason

  /// The remedy for a file that timed out.
  package static let timeoutRemedy =
    "check its disk or file server; if it is a FIFO, check that a program writes to it"

  /// Creates an error.
  package init(path: String, reason: Reason) {
    self.path = path
    self.reason = reason
  }

  /// The shortage that has caused the error; nil if the cause lies with the file.
  package var shortage: Shortage? {
    if case .shortage(let shortage) = reason { shortage } else { nil }
  }

  /// Returns the remedy: what to do with the file, `alternative` (for example `correct the path`), or both. It is
  /// empty for an error that points to neither, such as that of a failing disk.
  package func remedy(or alternative: String) -> String {
    switch reason {
    case .denied:
      ProcessUser.remedy(granting: "let \(ProcessUser.name) read the file and enter its folders")
        + ", or \(alternative)"
    case .notFound: "create the file, or \(alternative)"
    case .timedOut: Self.timeoutRemedy
    case .brokenLink, .loopOfLinks: "repair the link, or \(alternative)"
    case .folder, .nameTooLong, .tooLarge: alternative
    case .shortage(let shortage): shortage.remedy
    case .foreignOwner, .other: ""
    }
  }

  /// The path and the cause. If the path is really the content of a file, given by mistake, it is masked. So are
  /// the user, path and query of a URL.
  package var description: String {
    let shown = path.contains("://") ? Secret.shownURL(path) : path
    let path = Self.looksLikeContent(path) ? Secret.placeholder : shown.escapingControls
    return switch reason {
    case .notFound: "\(path) does not exist"
    case .denied: "\(path) cannot be read by \(ProcessUser.name)"
    case .tooLarge(let limit): "\(path) is larger than \(limit) bytes"
    case .timedOut: "\(path) could not be read in time"
    case .folder: "\(path) cannot be read: it is a folder"
    case .brokenLink: "\(path) cannot be read: a symbolic link on the path is broken"
    case .loopOfLinks: "\(path) cannot be read: the symbolic links on the path form a loop"
    case .nameTooLong: "\(path) cannot be read: its name is too long"
    case .foreignOwner: "\(path) cannot be read: it belongs to neither this user nor root"
    case .shortage(let shortage): "\(path) cannot be read: \(shortage.cause)"
    case .other(let cause): "\(path) cannot be read: \(cause)"
    }
  }
}

extension FileError {
  /// Extensions that show that a string is the name of a file.
  private static let knownExtensions = [
    "cer", "cfg", "conf", "config", "crt", "ini", "json", "jwt", "key", "kubeconfig", "p12", "pem", "pfx", "token",
    "txt", "yaml", "yml",
  ]

  /// Returns whether a string looks like the path of a file, and not like a secret, which may also contain slashes.
  package static func looksLikePath(_ text: String) -> Bool {
    if looksLikeContent(text) || text.contains("://") { return false }
    if hasExtension(text) { return true }
    let hasFolder = startsWithFolder(text) || text.wholeMatch(of: /[a-z0-9._-]+(\/[a-z0-9._-]+)+/) != nil
    return hasFolder && !hasRandomWord(text)
  }

  /// Returns whether a string looks like the content of a file instead of its path: JSON, YAML, PEM, a token or base64.
  package static func looksLikeContent(_ text: String) -> Bool {
    let text = text.drop { $0.isWhitespace || $0 == "\"" || $0 == "'" }
    if text.contains(where: \.isNewline) && text.split(whereSeparator: \.isNewline).count > 1 { return true }
    if ["{", "[", "-----BEGIN"].contains(where: text.hasPrefix) { return true }
    guard text.utf8.count >= 100, text.wholeMatch(of: /[A-Za-z0-9+\/=_.-]+/) != nil, !hasExtension(text) else {
      return false
    }
    // Real paths seldom contain a name of 100 characters.
    return text.split(separator: "/").contains { $0.utf8.count >= 100 }
      || (!startsWithFolder(text) && hasRandomWord(text))
  }

  /// Returns a path for messages, or a placeholder if it may be a secret. This is stricter than `description`, which
  /// hides only the content of a file.
  package static func shownPath(_ path: String) -> String {
    looksLikePath(path) ? path.escapingControls : Secret.placeholder
  }

  private static func startsWithFolder(_ text: some StringProtocol) -> Bool {
    ["/", "./", "../", "~"].contains(where: text.hasPrefix)
  }

  /// Returns whether the text contains a word that looks random, which is common in keys and tokens but rare in paths.
  private static func hasRandomWord(_ text: some StringProtocol) -> Bool {
    text.split { "/-_.".contains($0) }.contains { $0.utf8.count >= 12 && Secret.hasMixedCaseAndDigits($0) }
  }

  private static func hasExtension(_ text: some StringProtocol) -> Bool {
    knownExtensions.contains { text.lowercased().hasSuffix(".\($0)") }
  }
}

extension FileSystem {
  /// Returns false only if there is certainly no file or folder at a path.
  package func mayExist(_ path: String) -> Bool {
    do { _ = try read(path, limit: 0) } catch { return error.reason != .notFound }
    return true
  }
}
