import JoinPrimitives
import LocalSystem

extension DiscoveryError {
  /// Points the remedy to a credential whose text shows the cause of this error.
  mutating func nameFaultyCredential(among options: ResolvedOptions, in environment: Environment) {
    if let source = sourceOfInvalidHeader(among: options, in: environment) { remedy = "remove it from \(source)" }
    let edges = options.passwords.flatMap { [$0.reveal().first, $0.reveal().last] }
    if code == .denied, edges.contains(where: { $0?.isWhitespace == true }) {
      remedy = "the password begins or ends with a space: remove it" + (remedy.isEmpty ? "" : ", or \(remedy)")
    }
  }

  /// Returns the option or variable that has supplied the invalid character of a header.
  private func sourceOfInvalidHeader(among options: ResolvedOptions, in environment: Environment) -> String? {
    guard let header = invalidHeaderValue?.reveal() else { return nil }
    func isSource(_ value: String) -> Bool {
      let text = value.trimming(while: \.isWhitespace)
      return text.utf8.contains { $0 < 0x20 || $0 > 0x7E } && header.contains(text)
    }
    let variables = environment.variables.filter { isSource($0.value) }.keys.sorted()
    return options.names(ofValuesWhere: isSource).first ?? variables.first.map { UntrustedText.excerpt($0) }
  }
}
