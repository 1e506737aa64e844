internal import HashTreeCollections
package import JoinMembership

// The tags that this node sends: those of its configuration, changed by `DkronTags` while Dkron members may read them.
extension GossipNode {
  mutating func setTags(_ tags: [String: String]) {
    guard (try? MemberTags.encode(tags)) != nil else { return }
    configuration.tags = tags
    announceTags()
  }

  /// Changes the tags if a state contains a Dkron member. Call this before the sender receives the state of this node.
  mutating func noteDkronMembers(in state: PushPull) {
    guard !isBesideDkron else { return }
    setBesideDkron(
      state.nodes.contains { node in
        !node.state.isDeadOrLeft && node.name != configuration.name && DkronTags.markDkron(MemberTags.decode(node.meta))
      })
  }

  /// Changes the tags if the current step has added the first Dkron member, or may have removed the last one.
  mutating func noteDkronMembersInChanges() {
    if isBesideDkron {
      if roster.changes.contains(where: { [.left, .removed, .updated].contains($0.kind) }) { checkDkronMembers() }
    } else if roster.changes.contains(where: { $0.kind != .removed && isOtherDkron($0.member) }) {
      setBesideDkron(true)
    }
  }

  /// Restores the tags if no Dkron member is left. A running join may still add one.
  mutating func checkDkronMembers() {
    guard isBesideDkron, joins.isEmpty else { return }
    setBesideDkron(roster.records.values.contains { isOtherDkron($0.member) })
  }

  /// The protocol versions of all members by name.
  package var memberVersions: [String: MemberVersions] {
    Dictionary(uniqueKeysWithValues: roster.records.map { ($0.key, MemberVersions($0.value.versions.wire)) })
  }

  private func isOtherDkron(_ member: Member) -> Bool { member.isDkron && member.name != configuration.name }

  private mutating func setBesideDkron(_ value: Bool) {
    guard value != isBesideDkron, !configuration.imitatesSerf else { return }
    isBesideDkron = value
    announceTags()
  }

  private mutating func announceTags() {
    guard departure.isStaying else { return }
    var tags = isBesideDkron ? DkronTags.harmless(configuration.tags) : configuration.tags
    // The added tag takes precedence over the longest of the others.
    let sizes = tags.map { (size: $0.key.utf8.count + $0.value.utf8.count, name: $0.key) }
    for (_, name) in sizes.sorted(by: >) where name != DkronTags.rpcAddress && (try? MemberTags.encode(tags)) == nil {
      tags[name] = nil
      log(.tagOmitted(name: name))
    }
    guard let meta = try? MemberTags.encode(tags), meta != peers.local.meta else { return }
    peers.local.meta = meta
    peers.local.advanceIncarnation()
    roster.update(peers.local)
    // During an address change, the alive message with the new address announces the tags.
    if departure.isRunning { broadcast(.alive(peers.local.alive), about: configuration.name) }
  }
}
