extension Secret {
  /// Returns a URL as it may be shown: its scheme, host and port, with marks for the other parts, which may be or
  /// contain a token. The URL may be invalid, or lack its scheme. The path of a Unix socket is its address, and stays.
  package static func shownURL(_ url: String) -> String {
    // Bytes are compared, since a combining accent would hide the delimiter before it.
    let bytes = url.utf8
    let afterScheme = bytes.drop { !":/?#@".utf8.contains($0) }
    let start = afterScheme.starts(with: "://".utf8) ? afterScheme.dropFirst(3).startIndex : bytes.startIndex
    let tail = bytes[start...].drop { !(url.hasPrefix("unix://") ? "?#" : "/?#").utf8.contains($0) }
    // Either a password has the delimiter, or a path or query has the `@`. So both sides may be secret.
    if tail.contains(UInt8(ascii: "@")) { return String(url[..<start]) + "…" }
    let shown = tail.count > 1 ? String(decoding: bytes[...tail.startIndex], as: UTF8.self) + "…" : url
    guard let at = shown.utf8.lastIndex(of: UInt8(ascii: "@")), at > shown.startIndex else { return shown }
    return "\(url[..<start])\(placeholder)\(shown[at...])"
  }
}
