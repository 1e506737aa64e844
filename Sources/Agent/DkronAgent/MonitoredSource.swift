internal import JoinDiscovery
internal import NodeAddress
internal import RetryJoin

extension AddressMonitor {
  /// Returns a source that reports its seeds only after the address of this node has been checked with them.
  func observing(_ source: some LoopSource) -> any LoopSource {
    MonitoredSource(source: source, monitor: self)
  }
}

private struct MonitoredSource<Source: LoopSource>: LoopSource {
  let source: Source
  let monitor: AddressMonitor

  var entry: LoopEntry { source.entry }

  func lookUp(report: @escaping @Sendable (SeedPage) async throws -> Void) async -> EntryReport {
    await source.lookUp { [monitor, label = entry.label] page in
      await monitor.add(page.seeds, from: label)
      try await report(page)
    }
  }
}
