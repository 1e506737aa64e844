import JoinPrimitives
import YAMLTree

/// Finds values of which YAML reads only a part, because they need quotes.
///
/// Quotes within a value, as in `tag_value="db #1"`, mean nothing to YAML. The file is valid, but has another meaning.
struct CutValue {
  /// Arrays reach a column in constant time. One line may have thousands of values.
  private let lines: [[Unicode.Scalar]]

  init(in file: ConfigFile) {
    lines = file.isJSON ? [] : file.lines.map { Array($0.unicodeScalars) }
  }

  /// Returns the error for the first such value, at any depth.
  func error(in node: ConfigNode) -> ValueError? {
    switch node.content {
    case .null: nil
    case .scalar(let text): error(for: text, at: node.origin)
    case .sequence(let items): items.lazy.compactMap { error(in: $0) }.first
    case .mapping(let fields):
      fields.lazy.compactMap { error(for: $0.key, at: $0.keyOrigin) ?? error(in: $0.value) }.first
    }
  }

  private func error(for text: String, at origin: SettingOrigin) -> ValueError? {
    guard text.contains("="), case .file(_, let position) = origin, position.line <= lines.count else { return nil }
    let line = lines[position.line - 1].dropFirst(position.column - 1)
    // Otherwise, the value has quotes or several lines.
    guard line.starts(with: text.unicodeScalars) else { return nil }
    let rest = line.dropFirst(text.unicodeScalars.count).drop(while: \.properties.isWhitespace)
    let isInQuotes = Self.openQuote(in: text).map { rest.contains($0) } ?? false
    let isQuery = text.hasPrefix("provider=") || text.hasPrefix("exec=")
    let remedy = "put the whole value in single quotes"
    switch rest.first {
    case "#" where isInQuotes:
      return ValueError("YAML reads the text from ' #' as a comment", remedy: remedy, at: origin)
    case ":" where isInQuotes || isQuery:
      return ValueError("YAML reads the text before ': ' as a key", remedy: remedy, at: origin)
    case "," where isInQuotes || isQuery && Self.mayContinueValue(rest.dropFirst()):
      return ValueError(
        "YAML ends the value at the comma", remedy: "\(remedy), or write a space after a comma between two entries",
        at: origin)
    default: return nil
    }
  }

  /// Returns the quote that begins the last value of a text such as `a="b" c="d`; nil if it is closed.
  private static func openQuote(in text: String) -> Unicode.Scalar? {
    let scalars = text.unicodeScalars
    return ["\"", "'"].first { quote in
      scalars.lastIndex(of: quote).map { scalars[..<$0].last == "=" } == true && scalars.count { $0 == quote } % 2 == 1
    }
  }

  /// Returns whether the text after a comma begins with a word that is neither an IP address nor a query.
  private static func mayContinueValue(_ text: ArraySlice<Unicode.Scalar>) -> Bool {
    let scalars = text.prefix { !$0.properties.isWhitespace && !",]\"'{".unicodeScalars.contains($0) }
    let word = String(String.UnicodeScalarView(scalars))
    if case .address? = (try? HostPort(parsing: word))?.host { return false }
    return !word.isEmpty && !word.hasPrefix("provider=")
  }
}
