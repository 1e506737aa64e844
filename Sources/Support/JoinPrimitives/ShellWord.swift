extension StringProtocol {
  /// The text as one word of a command that a message suggests, so that a shell runs nothing that it contains.
  ///
  /// Messages put single quotes around a command. So a word has none of its own, and stays harmless if the reader
  /// copies the outer ones too.
  package var shellWord: String {
    let scalars = String(self).escapingControls.unicodeScalars
    func isPlain(_ scalar: Unicode.Scalar) -> Bool {
      scalar.properties.isAlphabetic || "0123456789._-@:/+,".unicodeScalars.contains(scalar)
    }
    if !scalars.isEmpty, scalars.allSatisfy(isPlain) { return String(scalars) }
    if !scalars.contains(where: #"'"$`\!"#.unicodeScalars.contains) { return "\"\(String(scalars))\"" }
    return scalars.map { isPlain($0) ? "\($0)" : "\\\($0)" }.joined()
  }
}
