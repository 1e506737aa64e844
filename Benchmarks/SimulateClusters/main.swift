import Glibc
import JoinPrimitives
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
var seeds: [String: [UInt64]] = [:]
await (first..<(first + numbers[0])).concurrently(limit: sysconf(Int32(_SC_NPROCESSORS_ONLN))) {
  Story.run(seed: $0)
} receive: { seed, story in
  let isViolation: Bool = if case .violation = story.ending { true } else { false }
  seeds[isViolation ? "violation" : "\(story.ending)", default: []].append(seed)
  if isViolation || numbers[0] == 1 {
    print((["seed \(seed): \(story.ending)"] + story.lines).joined(separator: "\n  "))
  }
}
for (ending, all) in seeds.sorted(by: { $0.value.count > $1.value.count }) {
  print("\(ending): \(all.count), such as \(all.sorted().prefix(10).map(String.init).joined(separator: " "))")
}
exit(seeds["violation"] == nil ? 0 : 1)
