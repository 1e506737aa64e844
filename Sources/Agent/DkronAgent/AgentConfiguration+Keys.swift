package import AgentConfiguration
internal import PeerGossip

extension AgentConfiguration {
  /// The keys in `encrypt`; nil if it is not set.
  var keyRing: KeyRing? { self[Settings.encrypt].flatMap { try? KeyRing(parsing: $0) } }

  /// Throws if the settings show that a gossip key was meant, but the node has none, not even a stored one.
  package func requireMeantKey() async throws(CommandFailure) {
    if signsOfKey.isEmpty { return }
    if await KeyRingFile(folder: self[Settings.dataDirectory]).mayExist { return }
    let reasons = signsOfKey.map { CommandFailure.Reason($0.explanation) }
    throw CommandFailure(.configuration, reasons: reasons, logFormat: self[Settings.logFormat])
  }
}
