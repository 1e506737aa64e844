internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives

extension AgentConfiguration {
  /// The warnings as notes. A note is left out while a fault states it as its cause.
  var notes: [Finding] {
    explainedWarnings.map { warning in
      var note = Finding(.configuration, warning, severity: .note)
      if warning == dkronFile?.repetition { note.explainedBy = Self.symptomsOfIgnoredFile }
      return note
    }
  }

  /// The faults that follow if Dkron lacks the key, the address or the role in its file.
  private static let symptomsOfIgnoredFile: Set<Finding.Kind> = [.program, .noServers]

  /// Returns a finding with the facts about the settings that explain it.
  func explaining(_ finding: Finding) -> Finding {
    var result: Finding = finding
    if let repetition = dkronFile?.repetition, Self.symptomsOfIgnoredFile.contains(finding.kind) {
      let cause = "\(repetition.cause), so Dkron 3.2 and later ignore the whole file"
      result.details.append(.init("Dkron's file", cause: cause, remedy: "keep one of the two, and restart Dkron"))
      // The sidecar's settings are not to blame. But another node may be the reason why there are no servers.
      if finding.kind == .program { result.remedy = nil }
    }
    let overrides: [String] = finding.kind.settings.compactMap(override)
    if !overrides.isEmpty { result.overrides = overrides }
    return result
  }

  /// Says which flag or variable takes the place of a file's value; nil if none does.
  private func override(of key: String) -> String? {
    let origin: SettingOrigin = origin(of: key)
    if let file, overriddenKeys.contains(key) { return "\(origin) overrides \(key) in \(file.escapingControls)" }
    let followsDkron: Bool = [Settings.encrypt.key, Settings.sidecarAddress.key].contains(key)
    guard let dkronFile, followsDkron, !origin.isFile, origin != .default else { return nil }
    return "\(key) is from \(origin), and not from \(dkronFile.path.escapingControls)"
  }
}

extension Finding.Kind {
  /// The keys of the settings whose values can cause a finding of this kind.
  fileprivate var settings: [String] {
    let entries: [String] = [Settings.retryJoin.key, Settings.joinOnce.key]
    let secrets: [String] = [Settings.encrypt.key, Settings.clusterLabel.key]
    let addresses: [String] = [Settings.bindAddress.key, Settings.advertiseAddress.key]
    return switch self {
    case .lookupFailed, .nothingFound, .severalClusters, .alone: entries
    case .refused, .timedOut: entries + [Settings.joinPort.key]
    case .noGossip: entries + [Settings.joinPort.key, Settings.clusterLabel.key]
    case .notJoined, .otherCluster: entries + [Settings.joinPort.key] + secrets
    case .otherKey: secrets
    case .address, .unreachable, .membersLost: addresses
    case .notListening: entries + addresses
    case .nameConflict: [Settings.nodeName.key]
    case .program:
      secrets + [Settings.sidecarAddress.key, Settings.sidecarDkronConfig.key, Settings.bindAddress.key]
        + [Settings.serfRPCAddress.key, Settings.serfRPCAuth.key, Settings.membership.key]
    default: []
    }
  }
}
