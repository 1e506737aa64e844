package import JoinPrimitives

/// Gossip keys as people write them: in base64, and separated by commas or white space if there are several.
package enum GossipKeyText {
  /// The maximum number of keys. A key change needs two or three, and more keys make decryption slower.
  package static let limit: Int = 16

  /// What is wrong with a text. It does not quote the text.
  ///
  /// No remedy suggests a new key, because a node with a key of its own is cut off from its cluster.
  package struct Mistake: Error, Sendable, Hashable {
    package let cause: String
    package let remedy: String

    fileprivate init(_ cause: String, remedy: String = "copy the key that the other members use") {
      self.cause = cause
      self.remedy = remedy
    }
  }

  /// Returns the keys in a text, in their order. There is at least one. A JSON array of keys is such a text too.
  package static func keys(in secret: Secret) throws(Mistake) -> [Secret] {
    let text = secret.reveal()
    let words = text.split { $0.isWhitespace || ",[]\"".contains($0) }.map(String.init)
    if words.isEmpty { throw Mistake("the key is empty") }
    guard let index = words.firstIndex(where: { !isKey($0) }) else {
      if words.count > limit {
        throw Mistake("there are \(words.count) keys, but the limit is \(limit)", remedy: "remove the old ones")
      }
      return words.map(Secret.init)
    }
    if ["${", "$(", "{{", "<no value>"].contains(where: text.contains) {
      throw Mistake("a placeholder was not replaced", remedy: "write the key, or @env:NAME to read a variable")
    }
    if isKey(words.joined()) {
      throw Mistake("the key contains a line break or a space", remedy: "write it as one word")
    }
    throw mistake(in: words[index], named: words.count > 1 && index > 0 ? "key \(index + 1)" : "the key")
  }

  private static func isKey(_ word: some StringProtocol) -> Bool {
    [16, 24, 32].contains(Base64.decode(String(word))?.count)
  }

  /// Returns the likely slip in a word that is no key.
  private static func mistake(in word: String, named name: String) -> Mistake {
    let bytes = Base64.decode(word)
    if isKey(word + "=") || isKey(word + "==") {
      return Mistake("\(name) lacks the '=' at its end", remedy: "copy the whole key")
    }
    if isKey(word.filter { $0.isASCII && $0 != "'" && $0 != "`" }) {
      return Mistake("\(name) contains quotes or invisible characters", remedy: "remove them")
    }
    if isKey(word.replacing("-", with: "+").replacing("_", with: "/")) {
      return Mistake("\(name) is in the base64 alphabet for URLs", remedy: "write '+' for '-', and '/' for '_'")
    }
    if let bytes, isKey(String(decoding: bytes, as: UTF8.self).trimming(while: \.isWhitespace)) {
      return Mistake("\(name) is encoded in base64 twice", remedy: "decode it once")
    }
    if word.count == 64, word.allSatisfy(\.isHexDigit) {
      return Mistake("\(name) is hexadecimal", remedy: "write the same bytes in base64")
    }
    if word.hasPrefix("$") || word.hasPrefix("env:") {
      return Mistake("\(name) looks like the name of a variable", remedy: "write @env:NAME to read a variable")
    }
    // A key that was cut off may begin with a slash too.
    let isPath =
      ["/", "./", "../", "~/", "file:"].contains(where: word.hasPrefix) && !Secret.hasMixedCaseAndDigits(word)
    if isPath { return Mistake("\(name) looks like a path", remedy: "write @file:/path to read a file") }
    if word.contains(/^[A-Za-z_-]+(:|=[^=])/) {
      return Mistake("\(name) begins with the name of a setting", remedy: "write only the key")
    }
    if word.hasPrefix("#") { return Mistake("there is a comment among the keys", remedy: "remove it") }
    guard let bytes else {
      return Mistake(
        "\(name) is not base64", remedy: "copy the key that the other members use, or write @file:/path to read a file")
    }
    return Mistake("\(name) has \(bytes.count) bytes instead of 16, 24 or 32")
  }
}
