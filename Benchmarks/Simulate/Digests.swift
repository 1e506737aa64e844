import Glibc
import JoinPrimitives
import JoinSimulation

/// Prints a line with the digest of each seed, in no fixed order.
func printDigests(_ arguments: [String]) async {
  guard let seeds = parseSeeds(arguments.dropFirst()), ["stories", "events"].contains(arguments[0]) else {
    Console.exitWithUsage("digests stories|events COUNT [FIRST]")
  }
  let playsStories = arguments[0] == "stories"
  await seeds.concurrently(limit: sysconf(Int32(_SC_NPROCESSORS_ONLN))) { seed in
    playsStories ? Digest(storyWithSeed: seed) : EventSequence.digest(seed: seed)
  } receive: { seed, digest in
    print(seed, digest)
  }
}
