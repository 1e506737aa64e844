internal import GossipCore
internal import JoinCryptography
internal import JoinMembership
internal import JoinPrimitives
internal import PeerGossip

/// The gossip keys of all live members, to find a key by its ID, and to check a change before it cuts off members.
struct ClusterKeyList {
  /// The live members, sorted by name.
  let members: [String]
  /// The answers to `list` by member. Members without an answer are missing.
  let answers: [String: KeyRingResponse]

  /// The keys that any member has, beginning with the one that encrypts on the first member.
  private var known: [GossipKey] {
    let texts = members.flatMap { answers[$0]?.keys ?? [] }
    var seen: Set<String> = []
    return texts.filter { seen.insert($0).inserted }.compactMap { try? GossipKey(Secret($0)) }
  }

  /// Returns the key with this ID, or in base64. Throws `RequestRejection` if it is invalid or unknown.
  func key(_ text: Secret) throws -> GossipKey {
    if let key = known.first(where: { $0.id == text.reveal() }) { return key }
    if text.reveal().wholeMatch(of: /[0-9a-f]{6,10}/) != nil {
      throw RequestRejection.invalid(
        "no member has a key with this ID; \(SuggestedCommand.text("keys list")) shows the IDs")
    }
    let ring: KeyRing
    do {
      ring = try KeyRing(parsing: text)
    } catch {
      throw RequestRejection.invalid(
        "this is neither the ID of a key nor a valid key: \(error.cause.withRemedy(error.remedy))")
    }
    if ring.keys.count > 1 { throw RequestRejection.invalid("these are \(ring.keys.count) keys; give one of them") }
    return ring.primary
  }

  /// Returns the step that follows a successful request, with the command for it; nil if nothing is left to do.
  ///
  /// - Parameters:
  ///   - key: the key of the request; nil for `list`.
  ///   - configured: the value of `encrypt` on this node.
  func nextStep(after action: KeyRequest.Action, _ key: GossipKey?, configured: KeyRing?) -> String? {
    let others = known.filter { action == .install || $0 != key }
    if let key, action == .install, users(of: key).count < answers.count {
      return "to encrypt with the new key, run \(SuggestedCommand.text("keys use \(key.id)"))"
    }
    if action == .use {
      return others.first.map { "to remove the old key, run \(SuggestedCommand.text("keys remove \($0.id)"))" }
    }
    // The order of the keys does not show which of them is newer.
    if let spare = others.dropFirst().first {
      return
        "if \(spare.id) is the new key, run \(SuggestedCommand.text("keys use \(spare.id)")); if it is an old one, run "
        + SuggestedCommand.text("keys remove \(spare.id)")
    }
    guard action == .remove, let last = others.first, [last] != configured?.keys else { return nil }
    return "to finish, set encrypt to the new key on all nodes; running agents need no restart"
  }

  /// Returns why a change could cut off members, with the remedy; nil if it is safe.
  func risk(of action: KeyRequest.Action, _ key: GossipKey) -> String? {
    switch action {
    case .list, .install: return nil
    case .use:
      let lacking = members.filter { answers[$0].map { !$0.keys.contains(key.base64.reveal()) } ?? false }
      if !lacking.isEmpty {
        // An ID stands only for a key that a member has.
        let install = SuggestedCommand.text("keys install \(known.contains(key) ? key.id : "KEY")")
        return "the key is not installed on \(lacking.abridged(to: 5)); run \(install) first"
      }
    case .remove:
      let using = users(of: key)
      if !using.isEmpty {
        let step = known.last { $0 != key }.map { "use \($0.id)" } ?? "install NEW-KEY"
        return
          "the key still encrypts on \(using.abridged(to: 5)); if it is the old key, run \(SuggestedCommand.text("keys \(step)")) first"
      }
    }
    let silent = members.filter { answers[$0] == nil }
    return silent.isEmpty ? nil : "no answer from \(silent.abridged(to: 5)); try again, or use --force to ignore this"
  }

  /// Returns warnings about the members that miss a change, or that forget it.
  static func warnings(about members: [Member], before action: KeyRequest.Action) -> [String] {
    let absent = action == .use ? members : []
    let beforeReturn = "set their encrypt to it before they return"
    let groups: [(members: [Member], cause: String, remedy: String)] = [
      (absent.filter { $0.status == .failed }, "failed members do not use the key yet", beforeReturn),
      (
        absent.filter { $0.status == .left || $0.status == .leaving },
        "members that have left do not use the key yet", beforeReturn
      ),
      (
        members.filter(\.isDkron), "Dkron members forget the new key when they restart",
        "set their encrypt to it as soon as it is in use"
      ),
    ]
    return groups.filter { !$0.members.isEmpty }.map {
      "\($0.cause): \($0.members.map(\.name).abridged(to: 50)); \($0.remedy)"
    }
  }

  /// Returns the members on which a key encrypts.
  private func users(of key: GossipKey) -> [String] {
    members.filter { answers[$0]?.keys.first == key.base64.reveal() }
  }
}
