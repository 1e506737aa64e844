internal import AgentAPI
internal import GossipCore
internal import GossipMembership
internal import JoinPrimitives
internal import StatusServer

/// The gossip keys of all live members, to find a key by its ID, and to check a change before it cuts off members.
struct ClusterKeyList {
  /// The live members, sorted by name.
  let members: [String]
  /// The answers to `list` by member. Members without an answer are missing.
  let answers: [String: KeyRingResponse]

  /// Returns the key with this ID, or in base64. Throws `RequestRejection` if it is invalid or unknown.
  func key(_ text: Secret) throws -> GossipKey {
    let known = Set(answers.values.flatMap(\.keys)).compactMap { try? GossipKey(Secret($0)) }
    if let key = known.first(where: { $0.id == text.reveal() }) { return key }
    do {
      return try GossipKey(text)
    } catch {
      throw RequestRejection.invalid(
        "this is neither the ID of a key, as 'dkron keys list' shows it, nor a valid key: \(error); 'dkron keygen' creates "
          + "one")
    }
  }

  /// Returns the step that follows a successful change, with the command for it; nil after the last one.
  func nextStep(after action: KeyRequest.Action, _ key: GossipKey) -> String? {
    switch action {
    case .install: return "to encrypt with the new key, run 'dkron keys use \(key.id)'"
    case .use:
      let former = members.lazy.compactMap { answers[$0]?.keys.first }.first { $0 != key.base64.reveal() }
      guard let old = former.flatMap({ try? GossipKey(Secret($0)) }) else { return nil }
      return "to remove the old key, run 'dkron keys remove \(old.id)'"
    case .list, .remove: return nil
    }
  }

  /// Returns why a change could cut off members, with the remedy; nil if it is safe.
  func risk(of action: KeyRequest.Action, _ key: GossipKey) -> String? {
    let text = key.base64.reveal()
    switch action {
    case .list, .install: return nil
    case .use:
      let lacking = members.filter { answers[$0].map { !$0.keys.contains(text) } ?? false }
      if !lacking.isEmpty {
        return "the key is not installed on \(Self.list(lacking)); run 'dkron keys install' first"
      }
    case .remove:
      let using = members.filter { answers[$0]?.keys.first == text }
      if !using.isEmpty {
        return "the key still encrypts on \(Self.list(using)); run 'dkron keys use' with the new key first"
      }
    }
    let silent = members.filter { answers[$0] == nil }
    return silent.isEmpty ? nil : "no answer from \(Self.list(silent)); try again, or use --force to ignore this"
  }

  /// Returns the first names, and the number of the others.
  static func list(_ names: [String], limit: Int = 5) -> String {
    let shown = names.prefix(limit).joined(separator: ", ")
    return names.count > limit ? "\(shown) and \(names.count - limit) more" : shown
  }
}
