import Foundation
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import RetryJoin

@Suite("Reading and writing the peers file")
struct PeersFileStoreTests {
  private let clock = ManualWallClock()

  private func store(in folder: String, host: String = "a") -> PeersFileStore {
    let file = PeersFile(
      dataDirectory: folder, nodeName: host, ownsFolder: true, files: LocalFileSystem(),
      fingerprint: { .init(scope: "") }, wallClock: clock)
    return PeersFileStore(file: file, logger: LogCapture().logger)
  }

  private func stop(_ store: PeersFileStore, saving memory: ClusterMemory = .init()) async {
    store.save(memory, at: 0)
    store.finish()
    await store.run {}
  }

  @Test("A sidecar with a new host name takes over the latest file")
  func newHostName() async throws {
    try await withTemporaryFolder { folder in
      for host in ["a", "b", "c"] {
        let file = store(in: folder, host: host).file
        try file.store([Seed.host(2, port: 8946).endpoint: host])
        let time = Date(timeIntervalSince1970: host == "b" ? 2000 : 1000)
        try FileManager.default.setAttributes([.modificationDate: time], ofItemAtPath: file.path)
      }
      let new = store(in: folder, host: "new")
      await stop(new, saving: new.recall())
      #expect(new.file.load().memory.names.all == ["b"])
      let files = try FileManager.default.contentsOfDirectory(atPath: "\(folder)/join")
      #expect(files.sorted() == ["a.json", "c.json", "new.json"])
    }
  }

  @Test("An unreadable file is a problem until it is replaced, and for at least a minute", arguments: [59, 60])
  func unreadable(seconds: Int) async throws {
    try await withTemporaryFolder { folder in
      let store = store(in: folder)
      try store.file.store([:])
      try "{".write(toFile: store.file.path, atomically: false, encoding: .utf8)
      _ = store.recall()
      clock.advance(by: .seconds(seconds))
      #expect(store.fault?.message.hasPrefix("cannot read \(store.file.path): the file is invalid") == true)
      await stop(store)
      #expect(store.fault?.kind == (seconds < 60 ? .peersFile : nil))
    }
  }

  @Test("A folder that cannot be written is a problem until a write succeeds")
  func unwritable() async throws {
    try await withTemporaryFolder { folder in
      let store = store(in: folder)
      try "".write(toFile: "\(folder)/join", atomically: false, encoding: .utf8)
      var message = ""
      store.save(ClusterMemory(), at: 0)
      await store.run {
        message = store.fault?.message ?? ""
        try? FileManager.default.removeItem(atPath: "\(folder)/join")
        store.save(ClusterMemory(), at: 0)
        store.finish()
      }
      #expect(message.hasSuffix("remove the file that has the name of the folder, or choose another data-dir"))
      #expect(store.fault == nil)
    }
  }

  private struct FailingFiles: FileSystem {
    let reason: FileError.Reason

    func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] { throw FileError(path: path, reason: reason) }
  }

  @Test(
    "The remedy for an unreadable file follows the system's error, and its path stays text",
    arguments: [
      (.denied, "give the folder and its files to this user"), (.tooLarge(limit: 1), "delete it"),
      (.nameTooLong, "use a shorter node-name or data-dir"), (.other("Input/output error"), nil),
    ] as [(FileError.Reason, String?)])
  func readRemedy(reason: FileError.Reason, remedy: String?) {
    let file = PeersFile(
      dataDirectory: "/a\u{1B}b", nodeName: "a", files: FailingFiles(reason: reason), fingerprint: { .init(scope: "") },
      wallClock: clock)
    let store = PeersFileStore(file: file, logger: LogCapture().logger)
    _ = store.recall()
    #expect(store.fault?.remedy == remedy)
    #expect(store.fault?.summary.hasPrefix(#"/a\u{1B}b/join/a.json "#) == true)
  }
}
