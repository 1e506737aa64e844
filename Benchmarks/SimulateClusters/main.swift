import Glibc
import JoinPrimitives
import JoinSimulation

// simulate-clusters COUNT [FIRST]: plays COUNT seeds with our agents and with the own join, and counts the results.
//
// It prints the story of a single seed, and of each that fails.

let numbers: [UInt64] = CommandLine.arguments.dropFirst().compactMap { UInt32($0).map(UInt64.init) }
guard (1...2).contains(numbers.count), numbers.count == CommandLine.arguments.count - 1 else {
  print("usage: simulate-clusters COUNT [FIRST]")
  exit(64)
}

let count: UInt64 = numbers[0]
let first: UInt64 = numbers.dropFirst().first ?? 0
var seeds: [Comparison.Result: [UInt64]] = [:]
var failures: Int = 0
var ownJoinSample: [Bool] = []
await (first..<(first + count)).concurrently(limit: sysconf(Int32(_SC_NPROCESSORS_ONLN))) {
  Comparison(seed: $0)
} receive: { seed, comparison in
  seeds[comparison.result, default: []].append(seed)
  if let isRight = comparison.isOwnJoinRight { ownJoinSample.append(isRight) }
  let hasFailed: Bool = if case .failure = comparison.result { true } else { false }
  if hasFailed { failures += 1 }
  if hasFailed || count == 1 {
    print((["seed \(seed): \(comparison.result)"] + comparison.lines).joined(separator: "\n  "))
  }
}

print("right with the own join: \(ownJoinSample.count { $0 }) of a sample of \(ownJoinSample.count)")
print("right with our agents: \(seeds[.right, default: []].count) of \(count)")
let records: [(name: String, result: Comparison.Result, count: Int)] =
  [("wrong with both", .bothWrong, Comparison.recordedBothWrong)]
  + Comparison.Exception.allCases.map { ("exception \($0)", .exception($0), $0.recordedCount) }
for record in records {
  let all: [UInt64] = seeds[record.result, default: []].sorted()
  // Other seeds than the recorded ones may differ by chance, here by three standard deviations.
  let expected: Double = Double(record.count) * Double(count) / 10_000
  let limit = Int((expected + 3 * expected.squareRoot()).rounded(.up))
  print("\(record.name): \(all.count), of at most \(limit):", all)
  if all.count > limit { failures += 1 }
}
print("failures: \(failures)")
exit(failures == 0 ? 0 : 1)
