import FoundationEssentials
import JoinPrimitives

/// Splits the value of `retry-join` into entries.
enum EntryList {
  /// Returns the entries of a JSON array, or of a string with one entry per line or with commas between entries.
  ///
  /// A comma inside a query or template does not end the entry. With `splitsTrailingHosts`, IP addresses after a query
  /// are separate entries, as in Dkron's flags and variables: `provider=aws region=eu-west-1,10.0.0.5` is two entries.
  /// A name there may also continue the last value, and is an error. If that value is a list or a secret, which may
  /// contain commas, the hosts belong to it.
  ///
  /// Empty entries are kept, so that the caller can warn about them. Errors show only values that are not secret
  /// according to `registry`.
  static func parse(
    _ value: String, using registry: ProviderRegistry = ProviderRegistry([]), splitsTrailingHosts: Bool = false
  ) throws(EntryError) -> [String] {
    let text = EntrySyntax.trimmed(value)
    if isArray(text) {
      if let entries = try? JSONDecoder().decode([String].self, from: Data(text.utf8)) { return entries }
      throw EntryParser(text: text, registry: registry).typographicCharacterError() ?? arrayError(text, using: registry)
    }
    let lines = text.split(whereSeparator: \.isNewline).map(EntrySyntax.trimmed).filter { !$0.isEmpty }
    // A line with pairs but without a provider continues the query on the line before it.
    let hasEntryPerLine =
      lines.count > 1 && lines.allSatisfy { !EntrySyntax.looksLikeQuery($0) || EntrySyntax.hasProviderKey($0) }
    var entries: [String] = []
    for group in (hasEntryPerLine ? lines : [text]).flatMap(groups) {
      let hosts = splitsTrailingHosts ? try trailingHosts(in: group, using: registry) : []
      entries.append(EntrySyntax.trimmed(group.dropLast(hosts.count).joined(separator: ",")))
      entries += hosts
    }
    return entries
  }

  /// Splits the text at commas, and groups the parts that belong to the same entry.
  private static func groups(in text: String) -> [[Substring]] {
    var groups: [[Substring]] = []
    // Whether the last entry is a query or template.
    var mayContainCommas = false
    for part in text.splitOutsideQuotes(where: { $0 == "," }) {
      let entry = EntrySyntax.trimmed(part)
      if mayContainCommas, !(entry.hasPrefix("provider") && EntrySyntax.hasProviderKey(entry)) {
        groups[groups.count - 1].append(part)
      } else {
        groups.append([part])
        mayContainCommas = EntrySyntax.hasTemplate(entry) || EntrySyntax.looksLikeQuery(entry)
      }
    }
    return groups
  }

  /// Returns the hosts and empty entries at the end of a group that are not a part of the last value of its query.
  private static func trailingHosts(
    in group: [Substring], using registry: ProviderRegistry
  ) throws(EntryError) -> [String] {
    let words = group.dropFirst().map(EntrySyntax.trimmed)
    let possibleHosts = Array(words.reversed().prefix { $0.isEmpty || isHost($0) }.reversed())
    if possibleHosts.isEmpty { return [] }
    let query = group.dropLast(possibleHosts.count).joined(separator: ",")
    guard let entry = try? JoinEntry.parse(query), let name = entry["provider"], let last = entry.pairs.last else {
      return []
    }
    if last.key == "provider" { return possibleHosts }
    // A command without quotes ends with the entry.
    if query.hasPrefix(EntrySyntax.commandPrefix) { return [] }
    guard let option = registry.provider(named: name)?.declaration.option(for: last.key), !option.isList,
      !option.isSecret
    else { return [] }
    let isQuoted = query.hasSuffix("\"") || query.hasSuffix("'")
    guard !isQuoted, let first = possibleHosts.first(where: { !$0.isEmpty }) else { return possibleHosts }
    let rest = possibleHosts.filter { !$0.isEmpty }.joined(separator: ",")
    let mayBeOneValue = option.accepts("\(last.value),\(rest)")
    // An address can only continue a value that is an address too, as in `tag_value=10.0.0.1,10.0.0.2`.
    let mayContinueValue = isAddress(last.value) && (mayBeOneValue || option.accepts(first))
    if isAddress(first), !mayContinueValue { return possibleHosts }
    if option.isCommand { return [] }
    throw commaError(
      after: last, before: rest, mayBeOneValue: mayBeOneValue, mask: EntryMask(registry, pairs: entry.pairs))
  }

  private static func isAddress(_ text: String) -> Bool {
    if case .address? = (try? HostPort(parsing: text))?.host { true } else { false }
  }

  private static func isHost(_ text: String) -> Bool { (try? HostPort(parsing: text)) != nil }

  /// Returns whether the text is meant as an array. An address such as `[::1]:8946` also begins with a bracket.
  private static func isArray(_ text: String) -> Bool {
    guard text.hasPrefix("[") else { return false }
    let content = text.dropFirst().drop(while: \.isWhitespace)
    if let first = content.first, "\"']{".contains(first) { return true }
    let words = content.dropLast().split { $0 == "," || $0.isWhitespace }.map(String.init)
    // A word with a colon must also contain a dot, as in `[10.0.0.5:8946]`, because `[::1]` is an address.
    return text.hasSuffix("]") && !words.isEmpty
      && words.allSatisfy { !$0.contains(":") || $0.contains(".") && isHost($0) }
  }

  // MARK: - Errors

  /// Returns the error for words after the last value of a query, with the spelling for each of their meanings.
  private static func commaError(
    after pair: EntryPair, before rest: String, mayBeOneValue: Bool, mask: EntryMask
  ) -> EntryError {
    let key = mask.redactedKey(pair.key)
    let whole = EntryPair(key: pair.key, value: "\(pair.value),\(rest)")
    let isShown = mask.redacted(whole).value == whole.value && whole.value.count <= 100
    let hosts = isShown ? rest : "HOST"
    let value = EntrySyntax.quoted(isShown ? whole.value : EntryMask.ellipsis)
    let oneValue = mayBeOneValue ? "one value in quotes (\(key)=\(value)), " : ""
    let several = mask.declaration?.pluralKey(of: pair.key).map { "\($0)= for" } ?? "one query for each of"
    return EntryError(
      .malformed, "the comma after \(key) may continue its value, or begin a host",
      remedy: "write a host before the query (\(hosts),provider=\(EntryMask.ellipsis)), \(oneValue)"
        + "or \(several) several values")
  }

  private static func arrayError(_ text: String, using registry: ProviderRegistry) -> EntryError {
    var text = text
    var message = "the value looks like a list, but is not a JSON array of strings"
    if text.contains("'"), !text.contains("\"") { message = "the list has single quotes, but JSON needs double quotes" }
    if let placeholder = EntrySyntax.placeholder(in: text) {
      message += ", and the placeholder \(placeholder) was not filled in"
      // With spaces, the placeholder would be several words, and `RedactedEntry` would hide nearly all values.
      text = text.replacing(placeholder, with: placeholder.filter { !$0.isWhitespace })
    }
    func array(of items: [String]) -> String { "[\(items.map(EntrySyntax.quoted).joined(separator: ", "))]" }
    let corrected = items(of: text).map { items in
      Correction(array(of: items), redacted: array(of: items.map { RedactedEntry($0, using: registry).text }))
    }
    return EntryError(
      .malformed, message, corrected: corrected,
      remedy: "write [\"10.0.0.5\", \"provider=aws tag_key=…\"], or one entry per line")
  }

  /// Returns the items of an invalid array, or nil if it is not certain where they begin and end.
  private static func items(of text: String) -> [String]? {
    guard text.hasSuffix("]") else { return nil }
    let items = text.dropFirst().dropLast().split(separator: ",").map(EntrySyntax.trimmed)
    if items.isEmpty { return nil }
    if items.allSatisfy({ !$0.hasPrefix("\"") && !$0.hasPrefix("'") }) {
      // After a query, a comma may also continue its last value.
      let isCertain = items.drop { !EntrySyntax.looksLikeQuery($0) }.dropFirst().allSatisfy(EntrySyntax.hasProviderKey)
      return isCertain ? items.flatMap(splitHosts) : nil
    }
    let areQuoted = ["\"", "'"].contains { quote in
      items.allSatisfy { $0.count > 1 && $0.hasPrefix(quote) && $0.hasSuffix(quote) }
    }
    return areQuoted ? items.map { String($0.dropFirst().dropLast()) } : nil
  }

  /// Splits an item such as `10.0.0.5 10.0.0.6`, which is how Go prints a list, into hosts. Keeps any other item whole.
  private static func splitHosts(in item: String) -> [String] {
    let words = item.split(whereSeparator: \.isWhitespace).map(String.init)
    return words.allSatisfy(isHost) ? words : [item]
  }
}
