import Foundation
import JoinDiscovery
import LocalSystem
import Testing

@Suite("Files of this machine")
struct LocalFileSystemTests {
  @Test("A broken link and a missing file are different errors")
  func danglingLink() throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(at: folder) }
    let missing = folder.appendingPathComponent("missing").path
    let link = folder.appendingPathComponent("link").path
    try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: missing)
    #expect(throws: FileError(path: missing, reason: .notFound)) { try LocalFileSystem().read(missing, limit: 1) }
    let cause = FileError.Reason.brokenLink
    for path in [link, "\(link)/file"] {
      #expect(throws: FileError(path: path, reason: cause)) { try LocalFileSystem().read(path, limit: 1) }
    }
    let absent = folder.appendingPathComponent("absent/file").path
    #expect(throws: FileError(path: absent, reason: .notFound)) { try LocalFileSystem().read(absent, limit: 1) }
    try Data("x".utf8).write(to: URL(fileURLWithPath: missing))
    #expect(try LocalFileSystem().read(link, limit: 1) == Array("x".utf8))
  }

  @Test("A pipe that a shell creates for <(command) can be read several times")
  func shellPipe() throws {
    let pipe = Pipe()
    try pipe.fileHandleForWriting.write(contentsOf: Data("secret".utf8))
    try pipe.fileHandleForWriting.close()
    let path = "/dev/fd/\(pipe.fileHandleForReading.fileDescriptor)"
    for _ in 1...2 { #expect(try LocalFileSystem().read(path, limit: 10) == Array("secret".utf8)) }
  }
}
