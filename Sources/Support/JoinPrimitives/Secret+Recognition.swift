extension Secret {
  /// Words in the names of options and variables that usually contain secrets.
  package static let typicalWords: [String] = ["secret", "pass", "pwd", "token", "key", "auth", "cred", "sign"]

  /// Returns whether the value of an option or variable with this name may be a secret.
  package static func isSecretName(_ name: String) -> Bool { typicalWords.contains(where: name.lowercased().contains) }

  /// Returns whether a string contains a private key in PEM format.
  package static func hasPrivateKey(_ text: some StringProtocol) -> Bool { text.contains("PRIVATE KEY-----") }

  /// Returns the output of a program with a placeholder instead of everything that looks like a token, password or key.
  /// Use `SecretMask` if the secrets are known.
  package static func withoutTokens(_ text: String) -> String {
    // Group 1 is a name that suggests a secret. The text after it is the secret.
    let namedSecret =
      #/
      (?i)
      ( (?:pass|pwd|secret|token|key)[\w-]*(?:\\*["']\s*[:=]\s*|\s*=\s*|%3D)  # password=x, "api_key": "x"
      | pass(?:w[\w-]*|phrase|code)?:\s*                                      # passphrase: x
      | (?:secret|token|key):\s*(?=\S*\d)(?!\d{3}(?:\s|$)|x509:)              # token: x1, not token: 401 or x509:
      | --(?=\w)[\w-]*(?:pass|pwd|secret|token)[\w-]*\s+                      # --client-secret x
      | <[\w:-]*(?:pass|pwd|secret|token|key)[\w-]*>(?=[^<]+<\/)              # <Password>x</Password>
      | \s-u(?:\s+|(?=[^\s:]+:))                                              # -u x, -uname:x
      | --user[\s=]+                                                          # --user x
      | authorization\\*["']?\s*[:=]\s*\\*["']?\w+\s+ )                       # Authorization: Bearer x
      (?: '[^']*' | \\+"[^"]*" | "(?:\\.|[^"\\])*" | (?:(?!<\/)\S)+ )         # The secret, with or without quotes
      /#
    return text.replacing(/:\/\/\S+@/, with: "://\(placeholder)@")
      .replacing(namedSecret) { "\($0.output.1)\(placeholder)" }
      .replacing(/[A-Za-z0-9+\/_~=-]{16,}/) { looksLikeToken($0.output) ? placeholder : String($0.output) }
  }

  /// Returns whether a word looks random, like a token: it has at least 16 characters, and either contains
  /// lowercase letters, uppercase letters and digits, or alternates between letters and digits at least three times.
  package static func looksLikeToken(_ word: some StringProtocol) -> Bool {
    guard word.utf8.count >= 16 else { return false }
    let changes = zip(word, word.dropFirst()).count { $0.isNumber && $1.isLetter || $0.isLetter && $1.isNumber }
    return hasMixedCaseAndDigits(word) || changes >= 3
  }

  /// Returns whether a word contains uppercase letters, lowercase letters and digits.
  package static func hasMixedCaseAndDigits(_ word: some StringProtocol) -> Bool {
    word.contains(where: \.isUppercase) && word.contains(where: \.isLowercase) && word.contains(where: \.isNumber)
  }
}

extension StringProtocol {
  /// Returns the first `limit` characters on one line, without control characters. Returns only a placeholder if the
  /// string contains a private key.
  package func excerpt(limit: Int = 200) -> String {
    if Secret.hasPrivateKey(self) { return Secret.placeholder }
    // Most texts need no change, and an idle agent builds its findings again every few seconds.
    if utf8.count <= limit, isPlainLine { return String(self) }
    var line = ""
    var count = 0
    for character in trimming(while: \.isWhitespace) {
      let isSpace = character.isWhitespace
      if isSpace, line.isEmpty || line.hasSuffix(" ") { continue }
      let isControl = character.unicodeScalars.contains(where: \.isControl)
      if isControl && !isSpace { continue }
      if count == limit { return line + "…" }
      line.append(isSpace ? " " : character)
      count += 1
    }
    return line
  }

  /// Whether this has only visible ASCII characters, with single spaces between the words.
  private var isPlainLine: Bool {
    let space = UInt8(ascii: " ")
    var previous = space
    for byte in utf8 {
      guard (space...UInt8(ascii: "~")).contains(byte), byte != space || previous != space else { return false }
      previous = byte
    }
    return previous != space
  }
}
