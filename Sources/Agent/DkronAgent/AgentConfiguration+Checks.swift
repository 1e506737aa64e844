package import AgentConfiguration
internal import PeerGossip

extension AgentConfiguration {
  /// The keys in `encrypt`; nil if it is not set.
  var keyRing: KeyRing? { self[Settings.encrypt].flatMap { try? KeyRing(parsing: $0) } }

  /// Throws if the settings show that a gossip key or entries were meant, but have none. Stored keys and peers may be
  /// outdated, and are no excuse.
  package func requireMeantSettings() throws(CommandFailure) {
    // A file that was not read may have both.
    let others = signsOfEntries.filter { sign in !signsOfKey.contains { $0.origin == sign.origin } }
    let reasons = (signsOfKey + others).map { CommandFailure.Reason($0.explanation) }
    if reasons.isEmpty { return }
    throw CommandFailure(.configuration, reasons: reasons, logFormat: self[Settings.logFormat])
  }
}
