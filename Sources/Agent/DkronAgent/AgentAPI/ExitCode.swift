/// The exit codes of the program, which follow `sysexits.h` where it has a code.
package enum ExitCode: Int32, Sendable, CaseIterable {
  case success = 0
  case notJoined = 1
  case gaveUp = 2
  case usage = 64
  case unavailable = 69
  case software = 70
  case temporary = 75
  case configuration = 78
}
