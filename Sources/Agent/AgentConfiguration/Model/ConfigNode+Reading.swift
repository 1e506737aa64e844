import JoinDiscovery
import JoinPrimitives

extension ConfigNode {
  /// Returns a single value without the whitespace around it, which the output of a command often has.
  ///
  /// Throws if a gossip key has slipped into the value, which the agent might log or send unencrypted. Also throws
  /// if it begins or ends with a typographic quote or an invisible character.
  func string(strayCharacterRemedy: String = "remove it") throws(ValueError) -> String {
    let text = try uncheckedString()
    if Secret.hasStrayGossipKey(text) { throw strayKeyError }
    if let stray = text.strayCharacter {
      throw error("the value begins or ends with \(stray.nameInMessages)", remedy: strayCharacterRemedy)
    }
    return text
  }

  /// The error for a value that contains a gossip key by mistake. It does not quote the value.
  var strayKeyError: ValueError {
    error("the value seems to contain a gossip key", remedy: "make that key the value of encrypt, or remove it")
  }

  /// Whether the value is an IPv6 address such as `[::]`, which YAML has read as a list.
  var isAddressInBrackets: Bool {
    guard case .sequence(let items) = content, items.count == 1, case .scalar(let text) = items[0].content else {
      return false
    }
    return IPAddress(text)?.family == .v6
  }

  var bracketError: ValueError {
    error("the brackets make a list of the address", remedy: "put them inside quotes, or remove them")
  }

  /// Like `string`, for a caller that looks for secrets itself.
  func uncheckedString() throws(ValueError) -> String {
    guard case .scalar(let text) = content else {
      let remedy = hasYAMLTag ? "put it in quotes, or write the value that it stands for" : "write a single value"
      if isAddressInBrackets { throw bracketError }
      throw error("expected a single value, found \(kind)", remedy: remedy)
    }
    return text.trimmed
  }

  /// Returns the strings of a list, each with its origin. A single value can contain several, separated by commas or
  /// whitespace.
  func strings() throws(ValueError) -> [(text: String, origin: SettingOrigin)] {
    var strings: [(text: String, origin: SettingOrigin)] = []
    if case .sequence(let items) = content {
      for item in items { strings += try item.strings() }
    } else if !isEmpty {
      strings = try string().split { $0 == "," || $0.isWhitespace }.map { (String($0), origin) }
    }
    return strings
  }

  /// Returns a Boolean in Go or YAML syntax.
  func boolean() throws(ValueError) -> Bool {
    let text = try string()
    if let value = GoBool.parse(text) { return value }
    switch text.lowercased() {
    case "yes", "on": return true
    case "no", "off": return false
    default: throw error("\(text.quotedExcerpt) is neither true nor false", remedy: "write true or false")
    }
  }

  func integer(in range: ClosedRange<Int>) throws(ValueError) -> Int {
    let text = try string()
    let remedy =
      range.upperBound == .max
      ? "write a number of \(range.lowerBound) or more"
      : "write a number from \(range.lowerBound) to \(range.upperBound)"
    guard let value = Int(text) else { throw error("\(text.quotedExcerpt) is not a whole number", remedy: remedy) }
    if value < range.lowerBound { throw error("\(value) is less than \(range.lowerBound)", remedy: remedy) }
    if value > range.upperBound { throw error("\(value) is more than \(range.upperBound)", remedy: remedy) }
    return value
  }

  /// Returns a duration in Go syntax that is at least `minimum`, or zero if `allowsZero` is true.
  func duration(atLeast minimum: Duration, allowsZero: Bool) throws(ValueError) -> Duration {
    let text = try string()
    func isAllowed(_ value: Duration) -> Bool { value >= minimum || allowsZero && value == .zero }
    guard let value = GoDuration.parse(text) else {
      if Double(text) != nil, let seconds = GoDuration.parse("\(text)s"), isAllowed(seconds) {
        throw error("\(text.quotedExcerpt) has no unit", suggestion: "\(text)s", remedy: "write \(text)s")
      }
      let remedy: String = "write it like 30s, 1m30s or 2h" + (allowsZero ? ", or 0s for never" : "")
      throw error("\(text.quotedExcerpt) is not a duration", remedy: remedy)
    }
    if !isAllowed(value) {
      throw error(
        "\(GoDuration.format(value)) is shorter than \(GoDuration.format(minimum))",
        remedy: "write \(GoDuration.format(minimum)) or more" + (allowsZero ? ", or 0s" : ""))
    }
    return value
  }

  /// Returns the value with this name, which may be written in any letter case. `aliases` contains other names.
  func choice<Value: CaseIterable & RawRepresentable>(
    aliases: [String: Value]
  ) throws(ValueError) -> Value where Value.RawValue == String {
    let text = try string()
    let lower = text.lowercased()
    if let value = Value(rawValue: lower) ?? aliases[lower] { return value }
    let words = Value.allCases.map(\.rawValue)
    throw error(
      "invalid value \(text.quotedExcerpt)", suggestion: nearestSpelling(of: text, among: words),
      remedy: "use one of \(words.joined(separator: ", "))")
  }
}

extension String {
  /// The string without whitespace around it.
  var trimmed: String { String(trimming(while: \.isWhitespace)) }

  /// The first 60 characters for a message, on one line, in single quotes, and without gossip keys and the path of a
  /// URL. Invisible characters are escaped.
  var quotedExcerpt: String {
    let text = Secret.withoutGossipKeys(contains("://") ? Secret.shownURL(self) : self)
    return "'\(UntrustedText.excerpt(text.escapingHiddenCharacters, limit: 60))'"
  }
}
