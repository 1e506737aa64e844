import ArgumentParser
import JoinDiscovery
import JoinPrimitives
import JoinProviders

extension CompletionKind {
  /// Completes an entry: the name of the provider, then its options and their fixed values.
  static let entry = CompletionKind.custom { arguments, index, _ in
    guard arguments.indices.contains(index) else { return [] }
    var entry = arguments[index][...]
    // fish passes `--retry-join=provider=aws` as one argument, and completes the part after the first `=`.
    if entry.hasPrefix("--"), let end = entry.firstIndex(of: "=") { entry = entry[entry.index(after: end)...] }
    // The argument is as the user has typed it, so its closing quote is missing.
    entry = entry.drop { $0 == "'" || $0 == "\"" }
    let completions = EntryCompletion.lastWords(of: String(entry))
    // The script for bash completes only the last word of an entry, see `CompletionScript`.
    if CompletionShell.requesting == .bash { return completions }
    let start = entry.prefix(entry.count - EntryCompletion.lastWord(of: entry).count)
    return completions.map { start + $0 }
  }
}

/// The possible words at the end of an incomplete entry.
enum EntryCompletion {
  /// Returns the text after the last white space.
  static func lastWord<Text: StringProtocol>(of entry: Text) -> Text.SubSequence {
    entry[(entry.lastIndex(where: \.isWhitespace).map(entry.index(after:)) ?? entry.startIndex)...]
  }

  /// Returns the words that can replace the last word: `tag_key=` and `tag_value=` for `provider=aws tag_`.
  static func lastWords(of entry: String) -> [String] {
    let word = lastWord(of: entry)
    let keyValues = entry.dropLast(word.count).splitOutsideQuotes(where: \.isWhitespace).map {
      $0.split(separator: "=", maxSplits: 1).map(String.init)
    }
    let provider = keyValues.first { $0.first == "provider" }?.last
    let words: [String]
    if let provider {
      guard let declaration = BuiltinProviders.registry.provider(named: provider)?.declaration else { return [] }
      if let end = word.firstIndex(of: "=") {
        words = declaration.option(for: String(word[..<end]))?.choices.map { "\(word[...end])\($0)" } ?? []
      } else {
        let givenKeys = Set(keyValues.compactMap(\.first).compactMap(declaration.canonicalKey))
        words = declaration.options.filter { !givenKeys.contains($0.key) }.map { $0.isPrefix ? $0.key : "\($0.key)=" }
      }
    } else {
      words = BuiltinProviders.registry.names.map { "provider=\($0)" }
    }
    return words.filter { $0.hasPrefix(word) }
  }
}
