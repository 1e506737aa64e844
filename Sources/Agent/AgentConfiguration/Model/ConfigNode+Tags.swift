import JoinPrimitives
import YAMLTree

extension ConfigNode {
  private typealias Tag = (name: String, value: String, origin: SettingOrigin)

  /// Returns the tags of a mapping, of a list of mappings, or of `name=value` strings. If a name occurs twice, the last
  /// value counts.
  func tags() throws(ValueError) -> [String: String] {
    var tags: [String: String] = [:]
    for (name, value, origin) in try tagList() {
      if name.isEmpty { throw ValueError("the tag has no name", remedy: "write name=value", at: origin) }
      if let first = name.first, first == "\"" || first == "'" {
        throw ValueError(
          "the tag name \(name.quotedExcerpt) begins with a quote", remedy: "write name=value", at: origin)
      }
      if let stray = name.strayCharacter { throw Self.tagError(about: stray, remedy: "remove it", at: origin) }
      tags[name] = value
    }
    return tags
  }

  private func tagList() throws(ValueError) -> [Tag] {
    var tags: [Tag] = []
    switch content {
    case .null: break
    case .scalar(let text): return try tagList(in: text)
    case .sequence(let items):
      for item in items { tags += try item.tagList() }
    case .mapping(let fields):
      if hasYAMLTag {
        throw error("expected tags, found \(kind)", remedy: "write name: value")
      }
      for field in fields {
        if case .sequence = field.value.content, Settings.named(field.key)?.isRepeatable == true {
          throw ValueError(
            "\(field.shownKey) is inside the tags, and a tag cannot be a list",
            remedy: "move it to the top level of the file", at: field.keyOrigin)
        }
        let value = field.value.isNull ? "" : try field.value.uncheckedString()
        if let stray = value.strayCharacter, !Self.beginsWithQuotation(value) {
          throw Self.tagError(
            about: stray, remedy: #"remove it; if it belongs to the value, write the tags as a list of name="value""#,
            at: field.keyOrigin)
        }
        tags.append((field.key, value, field.keyOrigin))
      }
    }
    return tags
  }

  private func tagList(in text: String) throws(ValueError) -> [Tag] {
    if text.hasPrefix("{") || text.hasPrefix("[") { return try tagList(json: text) }
    let strings = QuotedText.strings(in: text)
    if strings != [text] {
      return try ConfigNode(.sequence(strings.map { ConfigNode(.scalar($0), at: origin) }), at: origin).tagList()
    }
    // `a=b,c=d` is two tags, but `a=b,c` is one. As in Dkron, spaces also separate tags, except in a flag.
    let parts = text.split(whereSeparator: \.isNewline).flatMap { line in
      let byComma = [line.splitOutsideQuotes { $0 == "," }]
      let bySpace = origin.isFlag ? [] : [line.splitOutsideQuotes { $0 == " " }.filter { !$0.isEmpty }]
      return (byComma + bySpace).first { $0.count > 1 && $0.allSatisfy { $0.contains("=") } } ?? [line]
    }
    var tags: [Tag] = []
    for part in parts {
      let sides = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard sides.count == 2 else {
        // A secret may follow a colon, in a line of the file that is indented too far.
        let shown = part.firstIndex(of: ":").map { "\(part[...$0])…" } ?? String(part)
        throw error("the tag \(shown.quotedExcerpt) has no '='", remedy: "write name=value")
      }
      // Straight quotes around the value say that all of it is meant.
      if let stray = String(sides[0]).trimmed.strayCharacter ?? String(sides[1]).trimmed.strayCharacter {
        throw Self.tagError(
          about: stray, remedy: #"remove it; if it belongs to the value, write name="value""#, at: origin)
      }
      tags.append((String(sides[0]).trimmed, QuotedText.string(in: String(sides[1])) ?? "", origin))
    }
    return tags
  }

  /// Returns whether a value only begins with a quotation or an apostrophe, like `«Nord» site` and `’s-Hertogenbosch`.
  /// A quote that is never closed may be what YAML has left of `“db #1”`.
  private static func beginsWithQuotation(_ value: String) -> Bool {
    let scalars = value.unicodeScalars
    guard let first = scalars.first, let last = scalars.last, first.isTypographicQuote else { return false }
    if last.isTypographicQuote || last.isHidden || last == "\"" || last == "'" { return false }
    return first == "’" || scalars.dropFirst().contains { $0.isTypographicQuote && ($0 != "’" || first == "‘") }
  }

  /// Returns the error for a character around a name or value. It shows neither, since a tag may be a misplaced secret.
  private static func tagError(about stray: Unicode.Scalar, remedy: String, at origin: SettingOrigin) -> ValueError {
    ValueError("the name or value of a tag begins or ends with \(stray.nameInMessages)", remedy: remedy, at: origin)
  }

  private func tagList(json text: String) throws(ValueError) -> [Tag] {
    let node: YAMLNode
    do {
      node = try JSONReader.read(Array(text.utf8))
    } catch {
      throw self.error("invalid JSON: \(error.message)", remedy: #"write {"name": "value"} or name=value"#)
    }
    return try ConfigNode(node) { _ in origin }.tagList()
  }
}
