import AgentConfiguration
import DkronAgent
import JoinDiscovery
import JoinDrivers
import JoinMembership
import JoinPrimitives
import PeerGossip
import RetryJoin

/// Runs `dkron discover`: looks up all entries at the same time, and writes each result as soon as it is known.
struct DiscoverRun: Sendable {
  let entries: [JoinEntry]
  let session: DiscoverySession
  /// The time limit for each entry, instead of its own.
  let timeout: Duration?
  /// The port of seeds without one. A probe needs it.
  let port: UInt16?
  /// Whether to test the port of each seed.
  let isProbing: Bool
  /// Determines the timeout of a probe.
  let profile: TimingProfile
  let output: DiscoverOutput

  /// Returns whether all lookups are complete, and a probe has succeeded if any was made.
  ///
  /// With the format `ip`, also returns false if nothing was found, so that go-netaddrs shows the reason.
  ///
  /// - Parameter allowsPartial: whether one address is enough, even if a lookup has failed or is incomplete.
  func run(allowsPartial: Bool) async -> Bool {
    await output.begin(entryCount: entries.count)
    let reports = await entries.concurrentMap { await lookUp($0) }
    await output.end(reports)
    let isComplete = reports.allSatisfy { $0.error == nil && !$0.isIncomplete }
    if reports.allSatisfy({ $0.found == 0 }) { return isComplete && output.format != .ip }
    if !isComplete, !allowsPartial {
      await output.explainPartialList()
      return false
    }
    if !isProbing { return true }
    return await output.hasAnswer
  }

  private func lookUp(_ entry: JoinEntry) async -> EntryReport {
    // The entries share the limit, because their seeds are probed at the same time.
    let limit = max(1, SeedDialer.defaultLimit / entries.count)
    let dialer = SeedDialer(connectTimeout: profile.gossip.connectTimeout, limit: limit)
    let text = entry.redacted(using: session.registry)
    let report = await session.lookUp(entry, timeout: timeout) { page in
      await output.updateProgress(page)
      let seeds = port.map { port in page.seeds.map { $0.withPort(ifMissing: port) } } ?? page.seeds
      if isProbing {
        for await outcome in dialer.probe(seeds) {
          // A probe that succeeds has the result `joined`.
          let result = outcome.dialResult.isJoined ? DiscoverOutput.answers : outcome.dialResult.text
          await output.add(outcome.seed, from: text, probe: result)
        }
      } else {
        await output.add(seeds, from: text)
      }
    }
    await output.finish(report)
    return report
  }
}
