import JoinTestKit
import Testing

/// The tests of the built program that need further tools. The stage `release` runs them with the release program.
@Suite("The program", .realTime, .ownAddresses)
enum ProgramTests {}
