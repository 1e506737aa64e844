import JoinPrimitives

extension JoinEntry {
  /// Parses an entry. Errors show only values that are not secret according to `registry`.
  package static func parse(
    _ text: String, using registry: ProviderRegistry = ProviderRegistry([])
  ) throws(EntryError) -> JoinEntry {
    try EntryParser(text: EntrySyntax.trimmed(text), registry: registry).parse()
  }
}

/// Parses an entry, and explains its mistakes.
struct EntryParser {
  let text: String
  let registry: ProviderRegistry

  func parse() throws(EntryError) -> JoinEntry {
    if text.isEmpty {
      throw EntryError(.malformed, "the entry is empty", remedy: "give a host or provider=NAME, or remove the entry")
    }
    try checkSize(of: text)
    if let error = typographicCharacterError() { throw error }
    if text.hasPrefix(EntrySyntax.commandPrefix) { return try parseCommand() }
    // A command may contain `{{.Name}}`, for example as a format for Docker.
    if let placeholder = EntrySyntax.placeholder(in: text), !text.contains(/\bprovider["']?\s*=\s*["']?exec\b/) {
      throw error(
        "the placeholder \(placeholder) was not filled in", code: .badTemplate,
        remedy: "check the tool that fills in the template, or write the value yourself")
    }
    let mayBeTemplate = EntrySyntax.hasTemplate(text) && !EntrySyntax.hasProviderKey(text)
    if mayBeTemplate, !EntrySyntax.closesTemplates(text) {
      throw error("a template is opened with {{ and never closed", code: .badTemplate, remedy: "close it with }}")
    }
    if EntrySyntax.looksLikeQuery(text) { return try parseQuery() }
    return mayBeTemplate ? JoinEntry(.template(text)) : JoinEntry(try parseHost())
  }

  /// Parses `exec=/path/program arguments`, a form that Nomad users know (https://github.com/hashicorp/go-netaddrs).
  private func parseCommand() throws(EntryError) -> JoinEntry {
    let command = String(text.dropFirst(EntrySyntax.commandPrefix.count))
    let pairs = [EntryPair(key: "provider", value: "exec"), EntryPair(key: "command", value: command)]
    let entry = JoinEntry(.query(provider: "exec", pairs: pairs))
    try checkSize(of: entry.revealedText)
    return entry
  }

  func error(
    _ message: String, code: EntryError.Code = .malformed, at position: Int? = nil, corrected: Correction? = nil,
    remedy: String
  ) -> EntryError {
    let entry = RedactedEntry(text, caret: position, using: registry)
    return EntryError(code, message, in: entry, corrected: corrected, remedy: remedy)
  }

  func checkSize(of text: String) throws(EntryError) {
    let size = text.utf8.count
    guard size > JoinEntry.sizeLimit else { return }
    throw EntryError(
      .malformed, "the entry has \(size) bytes, but only \(JoinEntry.sizeLimit) are allowed",
      remedy: "shorten it, or put long values into files and refer to them with @file:/path")
  }
}

// MARK: - Typographic characters

extension EntryParser {
  /// Returns the error for the first typographic quote, special space or invisible character, or nil if there is none.
  ///
  /// Word processors and web pages insert such characters. Inside quotes, they are valid.
  func typographicCharacterError() -> EntryError? {
    let scalars = Array(text.unicodeScalars)
    var corrected = ""
    var firstIndex: Int?
    var openQuote: Unicode.Scalar?
    var isEscaped = false
    for (index, scalar) in scalars.enumerated() {
      if let quote = openQuote {
        if scalar == quote, !isEscaped { openQuote = nil }
        // Only double quotes allow escapes.
        isEscaped = quote == "\"" && scalar == "\\" && !isEscaped
      } else if scalar.isQuote {
        openQuote = scalar
      } else if let replacement = Self.replacement(for: scalar), !Self.isApostrophe(index, in: scalars) {
        firstIndex = firstIndex ?? index
        corrected += replacement
        continue
      }
      corrected.unicodeScalars.append(scalar)
    }
    guard let firstIndex else { return nil }
    let scalar = scalars[firstIndex]
    let (message, remedy) =
      switch Self.replacement(for: scalar) {
      case " ": ("the entry contains \(scalar.nameInMessages)", "replace it with an ordinary space")
      case "": ("the entry contains \(scalar.nameInMessages)", "type the entry again")
      default:
        (
          "\(scalar) is a typographic quote",
          "write \" or ' instead, or put the whole value in quotes if \(scalar) belongs to it"
        )
      }
    return error(message, at: firstIndex, corrected: correction(to: corrected), remedy: remedy)
  }

  /// Returns the correction with this text, or nil if all of it would be hidden.
  private func correction(to text: String) -> Correction? {
    // Quotes around a host are invalid, so the correction omits them.
    let host = text.filter { $0 != "\"" && $0 != "'" }
    if (try? HostPort(parsing: host)) != nil { return Correction(hosts: host) }
    let redacted = RedactedEntry(text, using: registry).text
    return redacted.contains(where: \.isLetter) ? Correction(text, redacted: redacted) : nil
  }

  /// Returns whether a typographic quote is between two letters, as in `O’Brien`.
  private static func isApostrophe(_ index: Int, in scalars: [Unicode.Scalar]) -> Bool {
    guard replacement(for: scalars[index]) == "'", index > 0, index + 1 < scalars.count else { return false }
    return scalars[index - 1].properties.isAlphabetic && scalars[index + 1].properties.isAlphabetic
  }

  /// Returns the ASCII character for a typographic one, an empty string for an invisible one, and nil for any other.
  private static func replacement(for scalar: Unicode.Scalar) -> String? {
    switch scalar {
    // “ ” „ ‟ « »
    case "\u{201C}"..."\u{201F}", "\u{AB}", "\u{BB}": "\""
    // ‘ ’ ‚ ‛
    case "\u{2018}"..."\u{201B}": "'"
    // No-break spaces and spaces of a special width
    case "\u{A0}", "\u{2000}"..."\u{200A}", "\u{202F}", "\u{205F}", "\u{3000}": " "
    // For example zero-width characters, direction marks, the byte order mark and the soft hyphen
    case _ where scalar.isHidden: ""
    default: nil
    }
  }
}
