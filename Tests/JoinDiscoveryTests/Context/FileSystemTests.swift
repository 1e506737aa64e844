import JoinDiscovery
import LocalSystem
import Testing

@Suite("Text files and paths")
struct FileSystemTests {
  private struct OneFile: FileSystem {
    let bytes: [UInt8]

    func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] { bytes }
  }

  @Test(
    "Text files may be in UTF-8, or in UTF-16 with a byte order mark",
    arguments: [
      Array("é1".utf8), [0xEF, 0xBB, 0xBF] + Array("é1".utf8), [0xFF, 0xFE, 0xE9, 0, 0x31, 0],
      [0xFE, 0xFF, 0, 0xE9, 0, 0x31],
    ])
  func text(bytes: [UInt8]) throws {
    #expect(try OneFile(bytes: bytes).readUTF8("/f", limit: 10) == Array("é1".utf8))
  }

  @Test("A file without a complete character is read as empty text", arguments: [[], [0xFF, 0xFE], [0xFF, 0xFE, 1]])
  func short(bytes: [UInt8]) throws {
    #expect(try OneFile(bytes: bytes).readUTF8("/f", limit: 10) == [])
  }

  private static let longPath = String(repeating: "keys/ops-", count: 12)
  private static let longToken = String(repeating: "canary01", count: 13)

  @Test(
    "An error shows the path of a file, unless the path looks like the content of a file",
    arguments: [
      ("/etc/key", "/etc/key"), ("./key", "./key"), ("~/key", "~/key"), ("keys/ops.pem", "keys/ops.pem"),
      ("id_rsa", "id_rsa"), (longPath, longPath), (longToken + ".json", longToken + ".json"), (longToken, "<secret>"),
      // Base64 can begin with a slash, like a path.
      ("//57/" + longToken, "<secret>"), ("/a\nb", "<secret>"),
      ("{\"a\":1}.json", "<secret>"),
    ])
  func errorPath(path: String, shown: String) {
    #expect("\(FileError(path: path, reason: .notFound))" == "\(shown) does not exist")
  }

  @Test(
    "`shownPath` is stricter than the description of an error: it hides everything that does not look like a path",
    arguments: [
      ("/etc/key", true), ("keys/ops.pem", true), ("keys/ops", true), ("~/key", true),
      ("/wJalrXUtnFEMI/K7MDENGbPxRfiCYEXAMPLEKEY", false),
      ("https://me:canary@vault/creds", false), ("me:canary/x", false), ("x8KlrXUtn/K7", false), ("s3cret", false),
      ("\"{\"a\":1}", false),
    ])
  func shownPath(path: String, isShown: Bool) {
    #expect(FileError.shownPath(path) == (isShown ? path : "<secret>"))
  }

  @Test(
    "The remedy fits the reason why a file cannot be read",
    arguments: [
      (FileError.Reason.notFound, "create the file, or correct key_file"), (.tooLarge(limit: 4096), "correct key_file"),
      (.denied, "let this user read the file and enter its folders, or correct key_file"),
      (.timedOut, FileError.timeoutRemedy), (.folder, "correct key_file"),
      (.brokenLink, "repair the link, or correct key_file"), (.other("Input/output error"), ""),
    ])
  func remedy(reason: FileError.Reason, remedy: String) {
    #expect(FileError(path: "/key", reason: reason).remedy(or: "correct key_file") == remedy)
  }

  @Test("Control characters in a path are shown as text")
  func controls() {
    let path = "/etc/\u{1B}[2Jkey.pem"
    #expect(FileError(path: path, reason: .notFound).description == #"/etc/\u{1B}[2Jkey.pem does not exist"#)
    #expect(FileError.shownPath(path) == #"/etc/\u{1B}[2Jkey.pem"#)
  }
}
