// The program behind scripts/simulate, which checks the arguments and supplies their defaults.

switch CommandLine.arguments.dropFirst().first ?? "" {
case "gossip": await simulateGossip(Array(CommandLine.arguments.dropFirst(2)))
case "clusters": try await simulateClusters(Array(CommandLine.arguments.dropFirst(2)))
case "digests": await printDigests(Array(CommandLine.arguments.dropFirst(2)))
case "lookups": countLookups()
default: Console.exitWithUsage("gossip|clusters|digests|lookups ARGUMENT...")
}

/// Returns the seeds for the arguments `COUNT [FIRST]`; nil for other arguments.
func parseSeeds(_ arguments: ArraySlice<String>) -> Range<UInt64>? {
  let numbers = arguments.compactMap { UInt32($0).map(UInt64.init) }
  guard (1...2).contains(numbers.count), numbers.count == arguments.count else { return nil }
  let first = numbers.dropFirst().first ?? 0
  return first..<(first + numbers[0])
}
