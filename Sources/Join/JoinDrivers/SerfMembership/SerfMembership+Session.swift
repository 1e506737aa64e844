internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import Synchronization

extension SerfMembership {
  /// Keeps a connection to the agent until the task is cancelled. A lost connection is opened again, after longer and
  /// longer waits.
  package func run() async throws {
    var backoff = ReconnectBackoff(generator: SeededGenerator(seed: configuration.jitterSeed))
    var isConnected = false
    while !Task.isCancelled {
      do {
        try await serve {
          isConnected = true
          backoff.reset()
        }
      } catch let failure as MembershipError {
        if Task.isCancelled { break }
        isConnected = false
        let wait = backoff.next(isDenied: failure.code == .denied)
        note(failure, retryAfter: wait)
        guard (try? await clock.sleep(for: wait)) != nil else { break }
      } catch is CancellationError {
        break
      }
    }
    if isConnected {
      let detail = "its node stays in the cluster"
      logger.info("Serf agent disconnected", metadata: ["address": "\(configuration.agent)", "detail": "\(detail)"])
    }
  }

  /// Serves one connection until it fails.
  private func serve(onReady: () -> Void) async throws {
    let session = try await SerfSession.open(configuration, clock: clock)
    defer {
      session.close()
      self.session = nil
    }
    let records = try await session.memberEvents()
    let members = try await session.members()
    localName = session.localName
    guard members.contains(where: { $0.name == session.localName }) else {
      throw SerfRPCError.violation(reason: "it does not list its own node").membershipError(agent: configuration.agent)
    }
    onReady()
    self.session = session
    eventInput.yield(.available)
    updateMembers(members)
    logger.info(
      "Serf agent connected",
      metadata: [
        "name": "\(session.localName)", "address": "\(configuration.agent)", "members": "\(members.count)",
      ])
    await applyRequiredTags(session)
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask { try await self.applyEvents(records, session) }
      group.addTask { try await self.refresh(session) }
      defer { group.cancelAll() }
      try await group.next()
    }
  }

  private func applyEvents(_ records: AsyncStream<MessagePackValue>, _ session: SerfSession) async throws {
    for await record in records {
      guard let event = record["Event"]?.string, let list = try? SerfMember.list(record) else { continue }
      reportChanges(table.apply(event: event, list))
      if list.contains(where: { DkronTags.markDkron($0.tags) }) { await applyRequiredTags(session) }
    }
    try Task.checkCancellation()
    // The stream ends with its connection. Another call throws the reason.
    _ = try await session.members()
    throw SerfRPCError.closed(reason: "the stream of events ended").membershipError(agent: configuration.agent)
  }

  private func refresh(_ session: SerfSession) async throws {
    while true {
      try await clock.sleep(for: configuration.refreshInterval)
      // After a connection that has lasted this long, the next failure is new, even if it has the same message.
      lastFailure.withLock { $0 = nil }
      updateMembers(try await session.members())
      await applyRequiredTags(session)
    }
  }

  /// Stores a complete list of members, and reports the changes.
  func updateMembers(_ members: [Member]) {
    reportChanges(table.replace(with: members))
  }

  private func reportChanges(_ changes: [Member]) {
    if !changes.isEmpty { eventInput.yield(.changed(changes)) }
  }

  private func note(_ failure: MembershipError, retryAfter wait: Duration) {
    guard lastFailure.withLock({ exchange(&$0, with: failure) }) != failure else { return }
    eventInput.yield(.unavailable(reason: failure.description))
    logger.warning("Serf agent unavailable", failure.explanation, ["next_attempt": "\(GoDuration.format(wait))"])
  }
}

// MARK: - Tags

extension SerfMembership {
  /// Sets missing or different tags, and removes tags that an earlier call has set.
  func apply(_ tags: [String: String], _ session: SerfSession) async throws {
    let present = localMember?.tags ?? [:]
    var tags = tags
    if table.hasDkronMember(besides: session.localName), !DkronTags.markDkron(present) {
      // An earlier run of this program may have set these, so they count as its own.
      if present[DkronTags.region] != nil { managedTags.insert(DkronTags.region) }
      if present[DkronTags.rpcAddress] == DkronTags.noAddress { managedTags.insert(DkronTags.rpcAddress) }
      tags = tagsBesideDkron(tags, present: present)
    }
    let missing = tags.filter { present[$0.key] != $0.value }
    let surplus = managedTags.subtracting(tags.keys)
    managedTags.formUnion(tags.keys)
    if missing.isEmpty, surplus.isEmpty { return }
    try await session.setTags(missing, deleting: Array(surplus))
    managedTags.subtract(surplus)
    updateMembers(try await session.members())
  }

  /// Returns the tags to set in a cluster with Dkron members. An `rpc_addr` that another program has set stays.
  private func tagsBesideDkron(_ tags: [String: String], present: [String: String]) -> [String: String] {
    let key = DkronTags.rpcAddress
    var result = DkronTags.harmless(tags)
    if tags[key] == nil, present[key]?.isEmpty == false, !managedTags.contains(key) { result[key] = nil }
    return result
  }

  private func applyRequiredTags(_ session: SerfSession) async {
    guard let requiredTags else { return }
    do {
      try await apply(requiredTags, session)
    } catch {
      logger.warning("cannot set the tags of the Serf agent: \(error)")
    }
  }
}
