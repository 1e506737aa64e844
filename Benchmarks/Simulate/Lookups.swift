import JoinSimulation

/// Prints a line for each figure: what was counted, the number of nodes, and the mean of nine clusters.
func countLookups() {
  for situation in LookupCount.Situation.allCases {
    for size in [10, 1000] {
      printMean("\(situation)", nodes: size) { LookupCount(situation, nodes: size, seed: $0).lookups.count }
    }
  }

  let fleet = 1000
  printMean("last-join", nodes: fleet) { seed in
    let times = ThrottledBoot(nodes: fleet, quota: .busyEC2, seed: seed).joinTimes
    let last = times.count == fleet ? times[fleet - 1] : ThrottledBoot.limit
    return Int(last.components.seconds)
  }
  print("least-time", fleet, ThrottledBoot.Quota.busyEC2.leastTime(for: fleet).components.seconds, separator: "\t")
}

private func printMean(_ name: String, nodes: Int, of figure: (_ seed: UInt64) -> Int) {
  let figures = (0..<9).map(figure)
  print(name, nodes, figures.reduce(0, +) / figures.count, separator: "\t")
}
