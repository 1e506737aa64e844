import CFuzzer
import FoundationEssentials
import Glibc

// fuzz                            lists the targets
// fuzz seeds TARGET FOLDER        writes the seed inputs of a target into a folder
// fuzz TARGET [OPTION|FOLDER...]  tests a target; libFuzzer reads the other arguments

let arguments = Array(CommandLine.arguments.dropFirst())
if arguments.isEmpty {
  for target in FuzzTarget.allCases { print(target.rawValue) }
  exit(0)
}
if arguments.count == 3, arguments[0] == "seeds", let target = FuzzTarget(rawValue: arguments[1]) {
  for (number, seed) in FuzzSeeds.seeds(of: target).enumerated() {
    try Data(seed).write(to: URL(filePath: arguments[2]).appending(path: "seed-\(number)"))
  }
  exit(0)
}
guard let target = FuzzTarget(rawValue: arguments[0]) else {
  print("unknown target '\(arguments[0])'; run 'fuzz' without arguments for a list")
  exit(64)
}
FuzzTarget.selected = target

// Removes the target from the arguments. The first one must be the path of the program, which libFuzzer can restart.
CommandLine.unsafeArgv[1] = CommandLine.unsafeArgv[0]
var count = CommandLine.argc - 1
var list: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>? = CommandLine.unsafeArgv + 1
exit(
  LLVMFuzzerRunDriver(&count, &list) { start, count in
    FuzzTarget.selected?.test(Array(UnsafeBufferPointer(start: start, count: count)))
    return 0
  })
