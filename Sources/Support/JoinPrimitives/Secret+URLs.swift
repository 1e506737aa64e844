extension Secret {
  /// Returns a URL without its user, query and fragment, which may be or contain a token. The URL may be invalid, or
  /// lack its scheme.
  package static func withoutUserAndQuery(_ url: String) -> String {
    let end = url.firstIndex { $0 == "?" || $0 == "#" }
    let start = url[..<(url.firstIndex(of: "@") ?? url.endIndex)].firstRange(of: "://")?.upperBound ?? url.startIndex
    guard let at = url.lastIndex(of: "@"), at > url.startIndex else { return end.map { url[...$0] + "…" } ?? url }
    // Either a password has the question mark, or a query has the `@`. So both sides may be secret.
    if let end, end < at { return url[..<min(start, end)] + "…" }
    return url[..<start] + placeholder + (end.map { url[at...$0] + "…" } ?? String(url[at...]))
  }
}
