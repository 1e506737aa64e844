import JoinSimulation

// count-lookups: prints the situation, the number of nodes, and their lookups in an hour, as the mean of nine clusters.

let seeds: Range<UInt64> = 0..<9
for situation in LookupCount.Situation.allCases {
  for size in [10, 1000] {
    let counts: [Int] = seeds.map { LookupCount(situation, nodes: size, seed: $0).lookups.count }
    print(situation, size, counts.reduce(0, +) / counts.count, separator: "\t")
  }
}
