import Glibc
import JoinPrimitives
import JoinSimulation

/// Plays each seed with our agents and with the built-in join, and exits with status 1 if one of them fails.
///
/// It compares the endings with those in a file, or records them there. It prints the story of a single seed, and of
/// each that fails or ends worse than recorded.
func simulateClusters(_ arguments: [String]) async throws {
  guard let seeds = parseSeeds(arguments.dropFirst(2)), ["compare", "record"].contains(arguments[0]) else {
    Console.exitWithUsage("clusters compare|record FILE COUNT [FIRST]")
  }
  let isRecording = arguments[0] == "record"
  let file = arguments[1]
  let count = seeds.count
  var endings: RecordedEndings
  do {
    endings = try RecordedEndings(file: file)
  } catch {
    print("cannot read \(file): \(error)")
    exit(66)
  }

  var counts: [String: Int] = [:]
  var failures = 0
  var changes = 0
  var ownJoinSample: [Bool] = []
  await seeds.concurrently(limit: sysconf(Int32(_SC_NPROCESSORS_ONLN))) {
    Comparison(seed: $0)
  } receive: { seed, comparison in
    let ending = comparison.result.name
    counts[ending, default: 0] += 1
    if let isRight = comparison.isOwnJoinRight { ownJoinSample.append(isRight) }
    var showsStory = count == 1
    if case .failure = comparison.result {
      failures += 1
      showsStory = true
    } else if let recorded = endings[seed], recorded != ending {
      print("seed \(seed) has changed from \(recorded) to \(ending)")
      changes += 1
      endings.record(ending, of: seed)
      if comparison.result != .right { showsStory = true }
    }
    if showsStory { print((["seed \(seed): \(comparison.result)"] + comparison.lines).joined(separator: "\n  ")) }
  }

  print("right with the built-in join: \(ownJoinSample.count { $0 }) of a sample of \(ownJoinSample.count)")
  for (ending, number) in counts.sorted(by: { $0.value > $1.value }) { print("\(ending): \(number) of \(count)") }
  print("failures: \(failures)")
  print("changed endings: \(changes)")
  if isRecording {
    try endings.write(to: file)
  } else if changes > 0 {
    print("explain each seed that ends worse in your commit, and store the endings with --record")
  }
  exit(failures == 0 && (changes == 0 || isRecording) ? 0 : 1)
}
