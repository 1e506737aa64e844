import JoinPrimitives

/// Finds hosts that follow a comma, and so have become a part of a value instead of an entry.
///
/// Values may contain commas, so this is only a reason to warn. Quotes around the value say that it is meant.
enum HostInValue {
  /// Returns a warning for each such value in the text of an entry.
  static func warnings(in text: String, using registry: ProviderRegistry) -> [EntryError] {
    // A command without quotes ends with the entry.
    guard text.contains(","), !EntrySyntax.trimmed(text).hasPrefix(EntrySyntax.commandPrefix) else { return [] }
    let query = ScannedQuery(text, using: registry)
    let mask = EntryMask(registry, pairs: query.entryPairs)
    return query.wordPairs.enumerated().compactMap { index, pair in
      let key: String = pair.key.text
      guard !pair.value.isQuoted, let option = mask.declaration?.option(for: key),
        let host = host(
          in: pair.value.text, of: option, isTag: key.isTagKey, isLast: index == query.wordPairs.count - 1)
      else { return nil }
      let isShown: Bool = mask.redacted(query.entryPairs[index]).value == pair.value.text
      let subject: String = isShown ? "'\(UntrustedText.excerpt(host, limit: 80))'" : "the text"
      let shownKey: String = mask.redactedKey(key)
      return EntryError(
        .malformed, "\(subject) after the comma is a part of \(shownKey), and not an entry",
        remedy: "write a host as an entry of its own before the query, or confirm the value with quotes: "
          + "\(shownKey)=\"\(EntryMask.ellipsis)\"")
    }
  }

  /// Returns the first item after a comma that may be meant as an entry.
  private static func host(in value: String, of option: OptionSpec, isTag: Bool, isLast: Bool) -> String? {
    let items: [String] = option.isList ? ListValue.split(value) : value.split(separator: ",").map(String.init)
    guard let first = items.first else { return nil }
    return items.dropFirst().first { item in
      // Other lists than those of tags may consist of addresses, or of names such as t3.micro.
      if let form = form(of: item) { return isTag || !option.isList || form != Self.form(of: first) }
      // Any word can be a host name, but another entry can only follow the last value.
      guard isLast, !option.isSecret, (try? HostPort(parsing: item)) != nil else { return false }
      // In a list, only a number sets it apart: `server,node1`, but neither `server,agent` nor `zone1,zone2`.
      return !option.isList || item.last?.isNumber == true && !first.contains(where: \.isNumber)
    }
  }

  /// The forms that set an entry apart from a word or a version.
  private enum Form {
    case address, nameWithDomainOrPort, template
  }

  private static func form(of text: String) -> Form? {
    if EntrySyntax.hasTemplate(text) { return .template }
    guard let host = try? HostPort(parsing: text) else { return nil }
    guard case .name(let name) = host.host else { return .address }
    let hasDomain: Bool = name.split(separator: ".").dropFirst().last?.first?.isLetter == true
    return hasDomain || host.port != nil ? .nameWithDomainOrPort : nil
  }
}
