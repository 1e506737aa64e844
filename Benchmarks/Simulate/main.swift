import FoundationEssentials
import Glibc

// simulate SIZE[,SIZE...] FOLDER: measures simulated clusters, and writes tables.md and two plots into FOLDER.
//
// The experiments run in parallel. Each one updates the files when it ends.

let arguments = CommandLine.arguments
let sizes = arguments.count > 1 ? arguments[1].split(separator: ",").compactMap { Int($0) } : []
guard arguments.count == 3, !sizes.isEmpty else {
  Console.log("usage: simulate SIZE[,SIZE...] FOLDER")
  exit(64)
}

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
      try report.write(to: arguments[2])
    } catch {
      Console.log("cannot write to \(arguments[2]): \(error)")
      exit(74)
    }
    startNext()
  }
}
