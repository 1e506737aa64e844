import Glibc
import JoinTestKit
import Testing

@testable import LocalSystem
@testable import PeerGossip

@Suite("Errors of the key ring file")
struct KeyRingFileErrorTests {
  @Test("The remedy follows the system's error", arguments: [EACCES, EROFS, ENOSPC, EIO, EMFILE])
  func systemError(code: Int32) {
    let failure = PrivateFile.Failure(call: "open", code: code)
    let error = KeyRingFileError(path: "/ring", failure)
    #expect(error.remedy == failure.remedy)
    #expect(!error.description.contains("remove"))
    #expect(error.isDenied == (code == EACCES))
  }

  @Test("Behind a closed folder, the key ring is not said to exist")
  func closedFolder() {
    let error = KeyRingFileError(path: "/a/ring", PrivateFile.Failure(call: "open", code: EACCES), isVisible: false)
    #expect(error.problem == "cannot tell whether there is a key ring /a/ring: this user may not enter its folder")
  }

  @Test("A folder in the place of the file is no damaged key ring")
  func folder() async throws {
    try await withTemporaryFolder { folder in
      let error = #expect(throws: KeyRingFileError.self) { try KeyRingFile(path: folder).load() }
      #expect(error?.remedy == "remove the folder that has the name of the file")
    }
  }

  @Test("The path stays text in a terminal")
  func path() {
    let error = #expect(throws: KeyRingFileError.self) { try KeyRingFile(path: "/a\u{1B}b").decode([]) }
    #expect(error?.problem.hasPrefix(#"cannot use the key ring /a\u{1B}b: "#) == true)
  }
}
