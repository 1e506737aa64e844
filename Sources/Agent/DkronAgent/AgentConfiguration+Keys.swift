package import AgentConfiguration
internal import PeerGossip

extension AgentConfiguration {
  /// The keys in `encrypt`; nil if it is not set.
  var keyRing: KeyRing? { self[Settings.encrypt].flatMap { try? KeyRing(parsing: $0) } }

  /// Throws if the settings show that a gossip key was meant, but have none. Stored keys may be outdated, and are no
  /// excuse.
  package func requireMeantKey() throws(CommandFailure) {
    if signsOfKey.isEmpty { return }
    let reasons = signsOfKey.map { CommandFailure.Reason($0.explanation) }
    throw CommandFailure(.configuration, reasons: reasons, logFormat: self[Settings.logFormat])
  }
}
