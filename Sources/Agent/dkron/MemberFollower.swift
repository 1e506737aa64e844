import DkronAgent
import JoinMembership
import JoinPrimitives

/// Runs `dkron members --watch`: prints the members, and then each change.
struct MemberFollower {
  private static let interval: Duration = .seconds(1)

  let agent: LocalAgent
  let filter: MemberFilter
  let isJSON: Bool

  /// Runs until the agent no longer answers, and then throws.
  func run() async throws {
    StandardOutput.exitWithReader()
    var shown: (listing: MemberListing, table: TextTable)?
    var obstacle: String?
    var hasAnswered: Bool = false
    while true {
      do throws(CommandFailure) {
        // A row reports one change, such as the failure of the last other member. A list must be complete.
        let listing: MemberListing = try await read(requiringCluster: isJSON || shown == nil)
        let table: TextTable = shown?.table ?? listing.table
        print(listing, since: shown?.listing, in: table)
        shown = (listing, table)
        obstacle = nil
      } catch {
        guard (try? await agent.get("/health")) != nil else {
          if hasAnswered, await agent.waitForEnd() { throw CommandFailure(.unavailable, "the agent has stopped") }
          throw error
        }
        if exchange(&obstacle, with: error.message) != error.message { StandardError.write(error.formatted(as: .text)) }
      }
      hasAnswered = true
      try await ContinuousClock().sleep(for: Self.interval)
    }
  }

  /// Returns the members. Throws if the agent cannot list them.
  ///
  /// - Parameter requiringCluster: also throws while the node is outside its cluster. That is always checked if it
  ///   lists only itself, because the agent may have restarted since the last request.
  private func read(requiringCluster: Bool) async throws(CommandFailure) -> MemberListing {
    // The node may join or lose its members between two requests.
    let before: JoinStatus? = requiringCluster ? try await readStatus() : nil
    let members = try await agent.fetch([Member].self, from: "/v1/members")
    let isAlone: Bool = members.document.count <= 1
    if requiringCluster || isAlone {
      let after: JoinStatus = try await readStatus()
      if before?.isOutside == true || after.isOutside {
        throw waiting(
          until: "this node has joined its cluster", "\(SuggestedCommand.text("join-status")) shows the cause")
      }
      // A seed is ready as soon as it has restarted, but knows its members only when they return.
      if isAlone, after.formerPeers ?? 0 > 0 {
        throw waiting(until: "a former member returns", "give this node entries that find them")
      }
    }
    return MemberFilter.withTimeLimit { MemberListing(members, filter: filter) }
  }

  private func readStatus() async throws(CommandFailure) -> JoinStatus {
    try await agent.fetch(JoinStatus.self, from: "/v1/join").document
  }

  private func waiting(until event: String, _ remedy: String) -> CommandFailure {
    CommandFailure(.notJoined, "waiting until \(event)", remedy: remedy)
  }

  private func print(_ listing: MemberListing, since former: MemberListing?, in table: TextTable) {
    guard let former else { return StandardOutput.write(isJSON ? listing.json + "\n" : table.text) }
    let rows: [[String]] = listing.rows(changedSince: former)
    if !rows.isEmpty { StandardOutput.write(isJSON ? listing.json + "\n" : rows.map(table.line).joined()) }
  }
}
