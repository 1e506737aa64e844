import JoinTestKit
import Testing

/// The tests of the built program. `scripts/test --all` runs them a second time, with the release program.
@Suite("The program", .realTime, .ownAddresses)
enum ProgramTests {}
