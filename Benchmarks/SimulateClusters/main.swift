import Glibc
import JoinSimulation

// simulate-clusters COUNT [FIRST]: runs the stories of COUNT seeds, and counts their endings.
//
// It prints the story of a single seed, and of each that violates a rule.

let numbers: [UInt64] = CommandLine.arguments.dropFirst().compactMap { UInt32($0).map(UInt64.init) }
guard (1...2).contains(numbers.count), numbers.count == CommandLine.arguments.count - 1 else {
  print("usage: simulate-clusters COUNT [FIRST]")
  exit(64)
}

let first: UInt64 = numbers.dropFirst().first ?? 0
var counts: [String: Int] = [:]
await withTaskGroup(of: (UInt64, (ending: Story.Ending, lines: [String])).self) { group in
  for seed in first..<(first + numbers[0]) { group.addTask { (seed, Story.run(seed: seed)) } }
  for await (seed, (ending, lines)) in group {
    let isViolation: Bool = if case .violation = ending { true } else { false }
    counts[isViolation ? "violation" : "\(ending)", default: 0] += 1
    if isViolation || numbers[0] == 1 { print((["seed \(seed): \(ending)"] + lines).joined(separator: "\n  ")) }
  }
}
for (ending, count) in counts.sorted(by: { $0.value > $1.value }) { print("\(ending): \(count)") }
exit(counts["violation"] == nil ? 0 : 1)
