import Glibc
import JoinPrimitives
import JoinSimulation

// digest-loops stories|events COUNT [FIRST]: prints a line with the digest of each seed, in no fixed order.

let arguments = Array(CommandLine.arguments.dropFirst())
let numbers = arguments.dropFirst().compactMap { UInt32($0).map(UInt64.init) }
guard (1...2).contains(numbers.count), numbers.count == arguments.count - 1,
  ["stories", "events"].contains(arguments[0])
else {
  print("usage: digest-loops stories|events COUNT [FIRST]")
  exit(64)
}

let playsStories = arguments[0] == "stories"
let first = numbers.dropFirst().first ?? 0
await (first..<(first + numbers[0])).concurrently(limit: sysconf(Int32(_SC_NPROCESSORS_ONLN))) { [playsStories] seed in
  playsStories ? Digest(storyWithSeed: seed) : EventSequence.digest(seed: seed)
} receive: { seed, digest in
  print(seed, digest)
}
