internal import AgentConfiguration
internal import GossipCore
internal import JoinCryptography
internal import JoinMembership
internal import JoinPrimitives
internal import PeerGossip
internal import Synchronization

extension NodeService {
  func changeKeys(_ request: KeyRequest) async throws -> KeyResponse {
    guard let driver = runningNode?.agentDriver else {
      throw RequestRejection.busy("this node has no address yet; try again later")
    }
    guard let node = driver.keyRingOwner else {
      let name = configuration[Settings.membership].rawValue
      throw RequestRejection.invalid("with --membership \(name), this node has no gossip keys; \(driver.keysRemedy)")
    }
    // Otherwise, one change could remove a key that another one has just made the only one.
    let isFirst = state.withLock { !exchange(&$0.isChangingKeys, with: true) }
    guard isFirst else { throw RequestRejection.busy("another request for keys is running; try again later") }
    defer { state.withLock { $0.isChangingKeys = false } }
    return try await carryOut(request, on: node)
  }

  /// Returns whether the node already encrypts with the key of a new configuration, as after a key change.
  func usesKey(of new: AgentConfiguration) async -> Bool {
    guard let keys = new.keyRing else { return false }
    return await runningNode?.agentDriver?.uses(configured: keys) ?? false
  }

  private func carryOut(_ request: KeyRequest, on node: GossipMembership) async throws -> KeyResponse {
    let live = node.members().filter { $0.status == .alive }.map(\.name)
    let answers = try await node.requestKeys(.list)
    let list = ClusterKeyList(members: live, answers: answers)
    let configured = configuration.keyRing
    let change: ([UInt8]) -> KeyRingRequest
    switch request.action {
    case .list: return KeyResponse(live, answers, nextStep: list.nextStep(after: .list, nil, configured: configured))
    case .install: change = KeyRingRequest.install
    case .use: change = KeyRingRequest.use
    case .remove: change = KeyRingRequest.remove
    }
    let key = try list.key(request.key ?? Secret(""))
    if request.force != true, let risk = list.risk(of: request.action, key) {
      throw MembershipError(.rejected, "nothing was changed", remedy: risk)
    }
    let warnings = ClusterKeyList.warnings(about: node.members(), before: request.action)
    let results = try await node.requestKeys(change(Base64.decode(key.base64.reveal()) ?? []))
    let nextStep = list.nextStep(after: request.action, key, configured: configured)
    return KeyResponse(live, results, nextStep: nextStep, warnings: warnings)
  }
}

extension KeyResponse {
  /// Creates a response from the answers by name. Members that are missing there have not answered.
  fileprivate init(
    _ members: [String], _ answers: [String: KeyRingResponse], nextStep: String?, warnings: [String] = []
  ) {
    let results = members.map { name in
      let answer = answers[name]
      let keys = answer?.keys.compactMap { try? GossipKey(Secret($0)).id } ?? []
      return Member(name: name, error: answer.map { $0.succeeded ? nil : $0.message } ?? "no answer", keys: keys)
    }
    self.init(
      members: results, hint: results.allSatisfy { $0.error == nil } ? nextStep : nil, warnings: warnings)
  }
}
