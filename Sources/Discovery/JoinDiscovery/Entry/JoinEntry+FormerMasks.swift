import JoinPrimitives
import LocalSystem

// A peers file of version 1 has a digest of the entries as the log showed them. These masks reproduce that text, so
// they must not follow changes of `EntryMask`. Their results may contain secrets, and are never shown.
extension JoinEntry {
  /// Returns the entry as the first release has masked it.
  package func redactedAsInFirstRelease(using registry: ProviderRegistry) -> String {
    guard case .query(let name, let pairs) = kind else {
      let text = redactedAsInSecondRelease(using: registry)
      if case .template = kind, text.count > 100 { return text.prefix(100) + "…" }
      return text
    }
    let declaration = registry.provider(named: name)?.declaration
    return pairs.map { pair in
      if pair.key == "provider" || pair.value.isEmpty { return pair.digestText }
      if declaration?.option(for: pair.key)?.isSecret == true {
        return EntryPair(key: pair.key, value: pair.value.isReference ? pair.value : Secret.placeholder).digestText
      }
      guard pair.value.hasSecretPair else { return EntryPair(key: pair.key, value: pair.value.withoutLogin).digestText }
      return "\(EntrySyntax.quotedIfNeeded(pair.key))=\(EntrySyntax.quoted("…"))"
    }.joined(separator: " ")
  }

  /// Returns the entry as the second release has masked it.
  package func redactedAsInSecondRelease(using registry: ProviderRegistry) -> String {
    switch kind {
    case .host(let host):
      // Both releases removed the dot at the end of a name.
      guard case .name(let name) = host.host else { return host.description }
      return HostPort(host: .name(name.withoutFinalDot), port: host.port).description
    case .template(let text): return RedactedEntry(text.withoutUser, caret: nil).text
    case .query(let name, let pairs):
      let declaration = registry.provider(named: name)?.declaration
      return pairs.map { pair in
        let value = declaration?.option(for: pair.key).map(pair.value.redactedAsInSecondRelease) ?? pair.value
        return EntryPair(key: pair.key, value: value).digestText
      }.joined(separator: " ")
    }
  }
}

extension String {
  fileprivate func redactedAsInSecondRelease(for option: OptionSpec) -> String {
    if isEmpty { return self }
    if option.isSecret || isReference { return ValueReference.redacted(self) }
    let hasSecretFlag = split(separator: " ").contains { $0.hasPrefix("--") && Secret.isSecretName(String($0)) }
    if hasSecretFlag || hasSecretPair || option.isPath && !FileError.looksLikePath(self) { return "…" }
    let text = withoutLogin
    guard let scheme = text.firstRange(of: "://"), let query = text[scheme.upperBound...].firstIndex(of: "?") else {
      return text
    }
    return text[...query] + "…"
  }

  fileprivate var isReference: Bool { (try? ValueReference(parsing: self))?.isLiteral == false }

  fileprivate var hasSecretPair: Bool { EntryMask.containsSecretKey(self) }

  fileprivate var withoutLogin: String {
    lastIndex(of: "@").map { self[..<$0].contains(":") } == true && !isReference ? withoutUser : self
  }

  fileprivate var withoutUser: String {
    guard let at = lastIndex(of: "@"), at > startIndex else { return self }
    return self[..<(self[..<at].firstRange(of: "://")?.upperBound ?? startIndex)] + Secret.placeholder + self[at...]
  }
}
