package import JoinPrimitives

/// Gossip keys as people write them: in base64, and separated by commas or white space if there are several.
package enum GossipKeyText {
  /// The maximum number of keys. A key change needs two or three, and more keys make decryption slower.
  package static let limit: Int = 16

  private static let copyRemedy: String = "copy the key that the other members use"

  /// Returns the keys in a text, in their order. There is at least one. A JSON array of keys is such a text too.
  package static func keys(in secret: Secret) throws(Explanation) -> [Secret] {
    let text = secret.reveal()
    let words = text.split { $0.isWhitespace || ",[]\"".contains($0) }.map(String.init)
    if words.isEmpty { throw Explanation("the key is empty", remedy: copyRemedy) }
    guard let index = words.firstIndex(where: { !isKey($0) }) else {
      if words.count > limit {
        throw Explanation("there are \(words.count) keys, but the limit is \(limit)", remedy: "remove the old ones")
      }
      return words.map(Secret.init)
    }
    if ["${", "$(", "{{", "<no value>"].contains(where: text.contains) {
      throw Explanation("a placeholder was not replaced", remedy: "write the key, or @env:NAME to read a variable")
    }
    if isKey(words.joined()) {
      throw Explanation("the key contains a line break or a space", remedy: "write it as one word")
    }
    throw mistake(in: words[index], named: words.count > 1 && index > 0 ? "key \(index + 1)" : "the key")
  }

  private static func isKey(_ word: some StringProtocol) -> Bool {
    [16, 24, 32].contains(Base64.decode(String(word))?.count)
  }

  /// Returns the likely slip in a word that is no key.
  private static func mistake(in word: String, named name: String) -> Explanation {
    let bytes = Base64.decode(word)
    if isKey(word + "=") || isKey(word + "==") {
      return Explanation("\(name) lacks the '=' at its end", remedy: "copy the whole key")
    }
    if isKey(word.filter { $0.isASCII && $0 != "'" && $0 != "`" }) {
      return Explanation("\(name) contains quotes or invisible characters", remedy: "remove them")
    }
    if isKey(word.replacing("-", with: "+").replacing("_", with: "/")) {
      return Explanation("\(name) is in the base64 alphabet for URLs", remedy: "write '+' for '-', and '/' for '_'")
    }
    if let bytes, isKey(String(decoding: bytes, as: UTF8.self).trimming(while: \.isWhitespace)) {
      return Explanation("\(name) is encoded in base64 twice", remedy: "decode it once")
    }
    if word.count == 64, word.allSatisfy(\.isHexDigit) {
      return Explanation("\(name) is hexadecimal", remedy: "write the same bytes in base64")
    }
    if word.hasPrefix("$") || word.hasPrefix("env:") {
      return Explanation("\(name) looks like the name of a variable", remedy: "write @env:NAME to read a variable")
    }
    // A key that was cut off may begin with a slash too.
    let isPath =
      ["/", "./", "../", "~/", "file:"].contains(where: word.hasPrefix) && !Secret.hasMixedCaseAndDigits(word)
    if isPath { return Explanation("\(name) looks like a path", remedy: "write @file:/path to read a file") }
    if word.contains(/^[A-Za-z_-]+(:|=[^=])/) {
      return Explanation("\(name) begins with the name of a setting", remedy: "write only the key")
    }
    if word.hasPrefix("#") { return Explanation("there is a comment among the keys", remedy: "remove it") }
    guard let bytes else {
      return Explanation("\(name) is not base64", remedy: "\(copyRemedy), or write @file:/path to read a file")
    }
    return Explanation("\(name) has \(bytes.count) bytes instead of 16, 24 or 32", remedy: copyRemedy)
  }
}
