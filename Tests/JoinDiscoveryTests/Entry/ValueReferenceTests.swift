import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("References to variables and files")
struct ValueReferenceTests {
  private let files = InMemoryFiles([
    "/run/secrets/plain": "word", "/run/secrets/newline": "word\n", "/run/secrets/crlf": "word\r\n",
    "/run/secrets/spaces": "\r\n \tword \u{A0}\n\n", "/run/secrets/empty": "", "/run/secrets/reference": "@env:NAME",
    "/run/secrets/too-large": String(repeating: "x", count: 65537),
    "/run/secrets/largest": String(repeating: "x", count: 65536),
  ])
  private let environment: Environment = ["NAME": "value", "LINE": "value\n", "EMPTY": ""]

  @Test(
    "A reference is replaced with its value, without the white space around it",
    arguments: [
      ("plain", "plain"), ("", ""), ("a@b", "a@b"),
      // A value that itself begins with `@` is written with `@@`.
      ("@@home", "@home"), ("@@", "@"), ("@@@x", "@@x"), ("@@env:NAME", "@env:NAME"),
      ("@env:NAME", "value"), ("@env:LINE", "value"), ("@file:/run/secrets/plain", "word"),
      ("@file:/run/secrets/newline", "word"), ("@file:/run/secrets/crlf", "word"),
      ("@file:/run/secrets/spaces", "word"),
      ("@file:/run/secrets/reference", "@env:NAME"), ("literal\n", "literal\n"),
    ])
  func values(text: String, value: String) throws {
    let reference = try ValueReference(parsing: text)
    #expect(try reference.resolve(environment: environment, files: files) == value)
    #expect(reference.isLiteral == (!text.hasPrefix("@") || text.hasPrefix("@@")))
  }

  @Test(
    "The error for an invalid reference contains the cause and a remedy",
    arguments: [
      ("@env:OTHER", "the variable OTHER is unset or empty"),
      ("@env:EMPTY", "the variable EMPTY is unset or empty"),
      ("@env:", "the value begins with '@' but is not a reference"),
      ("@file:", "the value begins with '@' but is not a reference"),
      ("@flie:/x", "the value begins with '@' but is not a reference"),
      ("@", "the value begins with '@' but is not a reference"),
      ("@file:/nowhere", "the file /nowhere does not exist"),
      ("@file:/run/secrets/empty", "the file /run/secrets/empty is empty"),
      ("@file:/run/secrets/too-large", "the file /run/secrets/too-large is larger than 65536 bytes"),
    ])
  func errors(text: String, message: String) throws {
    let error = try #require(throws: ReferenceError.self) {
      try ValueReference(parsing: text).resolve(environment: environment, files: files)
    }
    #expect(error.message == message)
    #expect(!error.remedy.isEmpty)
  }

  @Test("A file may have up to 64 KiB, and must be UTF-8")
  func fileContents() throws {
    let value = try ValueReference.file("/run/secrets/largest").resolve(environment: [:], files: files)
    #expect(value.utf8.count == ValueReference.fileLimit)
    struct InvalidFile: FileSystem {
      func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] { [0xC3, 0x28] }
    }
    let error = try #require(throws: ReferenceError.self) {
      try ValueReference.file("/x").resolve(environment: [:], files: InvalidFile())
    }
    #expect(error.message == "the file /x is not UTF-8 text")
  }

  @Test("A password keeps its spaces, but not the empty lines around it")
  func password() throws {
    let value = try ValueReference.file("/run/secrets/spaces")
      .resolve(environment: environment, files: files, isPassword: true)
    #expect(value == " \tword \u{A0}")
  }
}
