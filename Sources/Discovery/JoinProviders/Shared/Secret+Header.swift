import JoinDiscovery
import JoinPrimitives

extension Secret {
  /// Throws if a header cannot carry this credential, which `source` names in the error. This is for one from a
  /// vendor's file: the lookup itself can trace an invalid header only to an option or a variable.
  func checkForHeader(source: String, provider: String) throws(DiscoveryError) {
    let printableASCII: ClosedRange<UInt8> = 0x20...0x7E
    if reveal().utf8.allSatisfy(printableASCII.contains) { return }
    let hasLineBreak = reveal().contains(where: \.isNewline)
    throw DiscoveryError(
      .configuration, in: provider,
      "\(source) contains \(hasLineBreak ? "a line break" : "a control or non-ASCII character"), which an HTTP header "
        + "cannot carry",
      remedy: hasLineBreak ? "write only the value, on one line" : "remove that character, which an editor may not show"
    )
  }
}
