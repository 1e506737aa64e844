import FoundationEssentials
import Glibc

/// Measures simulated gossip clusters, and writes tables.md and two plots into a folder.
///
/// The experiments run in parallel. Each one updates the files when it ends.
func simulateGossip(_ arguments: [String]) async {
  let sizes = (arguments.first ?? "").split(separator: ",").compactMap { Int($0) }
  guard arguments.count == 2, !sizes.isEmpty else { Console.exitWithUsage("gossip SIZE[,SIZE...] FOLDER") }

  // The longest experiments start first, so that none of them runs alone at the end.
  let experiments = sizes.sorted(by: >).flatMap { Experiment.all(for: $0) }
  var report = Report()
  await withTaskGroup(of: (Experiment, Experiment.Result, Duration).self) { group in
    var waiting = experiments[...]
    func startNext() {
      guard let experiment = waiting.popFirst() else { return }
      group.addTask {
        let start = ContinuousClock.now
        let result = experiment.run()
        return (experiment, result, start.duration(to: .now))
      }
    }
    for _ in 0..<ProcessInfo.processInfo.activeProcessorCount { startNext() }
    for await (experiment, result, duration) in group {
      Console.log("\(experiment): \(duration), \(Console.peakMemory())")
      report.add(result)
      do {
        try report.write(to: arguments[1])
      } catch {
        Console.log("cannot write to \(arguments[1]): \(error)")
        exit(74)
      }
      startNext()
    }
  }
}
