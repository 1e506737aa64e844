import JoinPrimitives

extension JoinEntry {
  /// Returns a text that is the same for entries that ask for the same machines. **It may contain secrets**, such as a
  /// token in a URL, so keep only its digest.
  ///
  /// A query has its options sorted and under their main keys, and none that is declared secret, because new
  /// credentials lead to the same cluster. A reference to a variable is replaced by its value. No file is read.
  package func identifyingText(using registry: ProviderRegistry, environment: Environment) -> String {
    guard case .query(let name, let pairs) = kind else { return revealedText }
    let declaration = registry.provider(named: name)?.declaration
    let options = pairs.compactMap { pair -> String? in
      let option = declaration?.option(for: pair.key)
      if option?.isSecret == true { return nil }
      var value = pair.value
      if option?.isCredentialID != true, case .environment(let variable)? = try? ValueReference(parsing: value) {
        value = environment[variable] ?? value
      }
      return EntryPair(key: declaration?.canonicalKey(for: pair.key) ?? pair.key, value: value).queryText
    }
    return options.sorted().joined(separator: " ")
  }

  /// The entry as the first two releases have parsed it: they removed the dot at the end of a host name.
  package var withoutFinalDot: JoinEntry {
    guard case .host(let host) = kind, case .name(let name) = host.host else { return self }
    return JoinEntry(HostPort(host: .name(name.withoutFinalDot), port: host.port))
  }

  /// Returns the entry as the first release has masked it. Its peers files contain a digest of this text.
  package func redactedAsInFirstRelease(using registry: ProviderRegistry) -> String {
    guard case .query(let name, let pairs) = kind else {
      let text = redacted(using: registry)
      if case .template = kind, text.count > 100 { return text.prefix(100) + EntryMask.ellipsis }
      return text
    }
    let declaration = registry.provider(named: name)?.declaration
    return pairs.map { pair in
      if pair.key == "provider" || pair.value.isEmpty { return pair.queryText }
      if declaration?.option(for: pair.key)?.isSecret == true {
        let isReference = (try? ValueReference(parsing: pair.value))?.isLiteral == false
        return EntryPair(key: pair.key, value: isReference ? pair.value : Secret.placeholder).queryText
      }
      guard EntryMask.containsSecretKey(pair.value) else {
        return EntryPair(key: pair.key, value: EntryMask.withoutUserInfo(pair.value, isOptionValue: true)).queryText
      }
      return "\(EntrySyntax.quotedIfNeeded(pair.key))=\(EntrySyntax.quoted(EntryMask.ellipsis))"
    }.joined(separator: " ")
  }
}
