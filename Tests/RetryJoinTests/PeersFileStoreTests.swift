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
      #expect(message.hasSuffix("its folder join writable") && store.fault == nil)
    }
  }
}
