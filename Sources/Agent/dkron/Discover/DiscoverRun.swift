import AgentConfiguration
import DkronAgent
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import PeerGossip
import RetryJoin
import SeedDialing

/// Runs `dkron discover`: looks up all entries at the same time, and writes each result as soon as it is known.
struct DiscoverRun: Sendable {
  private let entries: [JoinEntry]
  private let session: DiscoverySession
  private let timeout: Duration?
  private let port: UInt16?
  private let isProbing: Bool
  private let dialer: SeedDialer
  private let output: DiscoverOutput

  /// Creates a run.
  ///
  /// - Parameters:
  ///   - timeout: the time limit for each entry, instead of its own.
  ///   - port: the port of seeds without one. A probe needs it.
  ///   - isProbing: whether to test the port of each seed.
  ///   - profile: determines the timeout of a probe.
  init(
    _ entries: [JoinEntry], session: DiscoverySession, timeout: Duration?, port: UInt16?, isProbing: Bool,
    profile: TimingProfile, output: DiscoverOutput
  ) {
    self.entries = entries
    self.session = session
    self.timeout = timeout
    self.port = port
    self.isProbing = isProbing
    // The entries share the limit, because their seeds are probed at the same time.
    let limit = max(1, SeedDialer.defaultLimit / max(1, entries.count))
    dialer = SeedDialer(connectTimeout: profile.gossip.connectTimeout, limit: limit)
    self.output = output
  }

  /// Returns false if a lookup failed and nothing was found, or if all probes failed.
  ///
  /// With the format `file_sd`, also returns false if any lookup failed, because Prometheus would no longer monitor the
  /// missing targets. With `ip`, also returns false if nothing was found, so that go-netaddrs shows the reason.
  func run() async -> Bool {
    await output.begin(entryCount: entries.count)
    let reports = await withTaskGroup(of: (Int, EntryReport).self) { group in
      for (index, entry) in entries.enumerated() {
        group.addTask { (index, await lookUp(entry)) }
      }
      var reports = [EntryReport?](repeating: nil, count: entries.count)
      for await (index, report) in group { reports[index] = report }
      return reports.compactMap { $0 }
    }
    await output.end(reports)
    let hasFailure = reports.contains { $0.error != nil }
    if hasFailure, output.format == .fileSD { return false }
    if reports.allSatisfy({ $0.found == 0 }) { return !hasFailure && output.format != .ip }
    if !isProbing { return true }
    return await output.hasAnswer
  }

  private func lookUp(_ entry: JoinEntry) async -> EntryReport {
    let text = entry.redacted(using: session.registry)
    let report = await session.lookUp(entry, timeout: timeout) { page in
      await output.updateProgress(page)
      let seeds = port.map { port in page.seeds.map { $0.withPort(ifMissing: port) } } ?? page.seeds
      if isProbing {
        for await outcome in dialer.probe(seeds) {
          // A probe that succeeds has the result `joined`.
          let result =
            if case .joined = outcome.result { DiscoverOutput.answers } else { AttemptLine.describe(outcome.result) }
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
