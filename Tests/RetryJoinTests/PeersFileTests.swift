import Foundation
import HashTreeCollections
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import RetryJoin

@Suite("Saved peers")
struct PeersFileTests {
  private static let failure = EntryReport(entry: "", found: 0, error: .unreachable)

  private let clock = ManualWallClock()
  private let folder = URL.temporaryDirectory.appending(path: "peers-\(UUID())")

  private func file(_ node: String = "web-1", fingerprint: String = "abc") -> PeersFile {
    PeersFile(
      dataDirectory: folder.path(), nodeName: node, files: LocalFileSystem(),
      fingerprint: { .init(scope: fingerprint) }, wallClock: clock)
  }

  private func withFolder(_ body: () throws -> Void) throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try body()
  }

  private let peers = [Seed.host(2, port: 8946).endpoint: "b", Seed.host(3, port: 9000).endpoint: "c"]

  @Test("Stored peers are read as seeds, and only the owner may read the file")
  func roundTrip() throws {
    try withFolder {
      #expect(file().load() == .absent)
      try file().store(peers)
      #expect(file().seeds == [.host(2, port: 8946), .host(3, port: 9000)])
      let attributes = try FileManager.default.attributesOfItem(atPath: file().path)
      #expect(attributes[.posixPermissions] as? Int == 0o600)
      #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path() + "/join") == ["web-1.json"])
    }
  }

  @Test(
    "Each node has its own file in the data folder, whatever its name",
    arguments: ["../x", "a/b", ".."])
  func names(name: String) throws {
    try withFolder {
      try file(name).store(peers)
      #expect(file("web-1").load() == .absent)
      #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path()) == ["join"])
      #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path() + "/join").count == 1)
    }
  }

  @Test("A file is ignored if it belongs to another configuration or machine, or if its time is wrong")
  func ignored() throws {
    try withFolder {
      try file().store(peers)
      #expect(
        file(fingerprint: "other").load()
          == .discarded(reason: "the file belongs to another configuration or machine"))
      clock.advance(by: .seconds(72 * 3600))
      #expect(file().seeds == [.host(2, port: 8946), .host(3, port: 9000)])
      clock.advance(by: .seconds(1))
      #expect(file().load() == .discarded(reason: "the file is older than 72 hours"))
      clock.advance(by: .seconds(-80 * 3600))
      #expect(file().load() == .discarded(reason: "the time in the file is in the future"))
    }
  }

  @Test("A file that is invalid or too large is ignored")
  func invalid() throws {
    try withFolder {
      try file().store(peers)
      for text in ["", "{", "[]", #"{"version":1}"#] {
        try text.write(toFile: file().path, atomically: false, encoding: .utf8)
        #expect(file().load() == .discarded(reason: "the file is invalid"), "\(text)")
      }
      try String(repeating: " ", count: 2 << 20).write(toFile: file().path, atomically: false, encoding: .utf8)
      #expect(file().load() == .discarded(reason: "\(file().path) is larger than 1048576 bytes"))
    }
  }

  @Test("A file with an impossible time is ignored", arguments: [Int64.min, .max])
  func impossibleTime(written: Int64) throws {
    try withFolder {
      try file().store(peers)
      let fingerprint = PeersFile.Fingerprint(scope: "abc").current
      let text = #"{"version":2,"fingerprint":"\#(fingerprint)","written":\#(written),"peers":["10.0.0.2:8946"]}"#
      try text.write(toFile: file().path, atomically: false, encoding: .utf8)
      let reason = written < 0 ? "the file is older than 72 hours" : "the time in the file is in the future"
      #expect(file().load() == .discarded(reason: reason))
    }
  }

  @Test("A file of an earlier release matches a host name whose final dot that release has removed")
  func finalDot() throws {
    let digests = try ["db.example", "db.example."].map {
      PeersFile.Fingerprint(
        entries: [try JoinEntry.parse($0)], registry: ProviderRegistry([]), environment: [:], label: "", machine: "",
        keys: [])
    }
    #expect(digests[0].earlier == digests[1].earlier && digests[0].current != digests[1].current)
  }

  @Test("Of a large cluster, 128 peers are stored")
  func peerLimit() throws {
    try withFolder {
      let peers = TreeDictionary(
        uniqueKeysWithValues: (0..<200).map { (Seed.host(UInt8($0), port: 1).endpoint, ["\($0)"]) })
      try file().store(PeersFile.selection(of: peers))
      guard case .peers(let seeds, let names) = file().load() else {
        Issue.record("the file was discarded")
        return
      }
      #expect(seeds.count == 128 && Set(names.times.keys) == Set(seeds.compactMap { peers[$0.endpoint]?.first }))
    }
  }

  @Test("If lookups fail, the saved peers are read once in the attempt, and dialed")
  func failedLookups() {
    var loop = TestLoop.started(["a", "b", "c"])
    loop.answer(0, [.host(4)])
    #expect(!loop.actions.contains(.readSavedPeers))
    loop.send(.lookupFinished(1, Self.failure), answersSavedPeers: false)
    loop.fail(2)
    #expect(loop.actions.count { $0 == .readSavedPeers } == 1)
    loop.send(.savedPeers([.host(2, port: 8946), .host(4, port: 8946)]))
    loop.fire(.gather)
    #expect(loop.dials.last == [.host(2, port: 8946)])
    loop.finish([.host(2, port: 8946)], .joined(name: "b"))
    #expect(loop.phase == .joined)
  }

  @Test("Saved peers are dialed before the last attempt ends")
  func lastAttempt() throws {
    var loop = TestLoop.started(["a"], RetryJoinConfiguration(maxAttempts: 1))
    #expect(loop.send(.lookupFinished(0, Self.failure), answersSavedPeers: false) == [.readSavedPeers])
    #expect(loop.phase == .attempting)
    loop.send(.savedPeers([.host(2, port: 8946)]))
    loop.fire(.gather)
    let dial = try #require(loop.dials.last)
    loop.finish(dial, .joined(name: "b"))
    #expect(loop.phase == .joined)
    #expect(loop.exhaustion == nil)
  }

  @Test("If the last attempt has a slow lookup, it dials saved peers for five more seconds", arguments: [true, false])
  func slowLastAttempt(hasMaxAttempts: Bool) throws {
    let limits =
      hasMaxAttempts ? RetryJoinConfiguration(maxAttempts: 1) : RetryJoinConfiguration(deadline: .seconds(10))
    var loop = TestLoop.started(["a"], limits)
    #expect(loop.fire(hasMaxAttempts ? .attemptEnd : .deadline, answersSavedPeers: false) == [.readSavedPeers])
    #expect(loop.remaining(.attemptEnd) == .seconds(5))
    loop.send(.savedPeers([.host(2, port: 8946)]))
    loop.fire(.gather)
    let dial = try #require(loop.dials.last)
    var other = loop
    loop.finish(dial, .joined(name: "b"))
    #expect(loop.phase == .joined)
    #expect(loop.exhaustion == nil)
    other.finish(dial, .refused)
    #expect(other.phase == .exhausted)
    #expect(other.exhaustion?.attempts == 1)
  }

  @Test("The file is written every ten minutes, even if the members are the same")
  func sameMembers() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    let writerClock = ManualClock()
    let writer = PeersFileStore(file: file(), logger: LogCapture().logger)
    let (updates, input) = AsyncStream.makeStream(of: [HostPort: String].self)
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask { await writer.write(updates, on: writerClock) }
      input.yield(peers)
      try await writerClock.waitForSleepers(count: 2)
      clock.advance(by: .seconds(72 * 3600 + 1))
      #expect(file().load() == .discarded(reason: "the file is older than 72 hours"))
      writerClock.advance(by: .seconds(10))
      writerClock.advance(by: PeersFileStore.longestInterval)
      try await writerClock.waitForSleepers(count: 2)
      #expect(file().seeds == [.host(2, port: 8946), .host(3, port: 9000)])
      group.cancelAll()
    }
  }

  @Test("Names stay after their members have gone, also over a restart, and end after three days")
  func savedNames() throws {
    try withFolder {
      try file().store(peers)
      let store = PeersFileStore(file: file(), logger: LogCapture().logger)
      store.readNames()
      clock.advance(by: .seconds(72 * 3600))
      store.remember(["c", "d"])
      #expect(store.savedNames == ["b", "c", "d"])
      clock.advance(by: .seconds(1))
      #expect(store.savedNames == ["c", "d"])
    }
  }

  @Test("A file that could not be read at the start gives its names together with its peers")
  func lateNames() throws {
    try withFolder {
      let store = PeersFileStore(file: file(), logger: LogCapture().logger)
      store.readNames()
      try file().store(peers)
      #expect(store.read().count == 2 && store.savedNames == ["b", "c"])
    }
  }

  @Test("Of members that come and go, the newest names stay, and the longest still fit into the file")
  func nameLimit() throws {
    try withFolder {
      var names = SavedNames()
      let all = (1000..<3000).map { "\($0)" + String(repeating: "\u{1}", count: 508) }
      for (age, name) in all.enumerated() { names.add([name, name + "x"], at: file().now - 2000 + Int64(age)) }
      #expect(names.names(at: file().now) == Set(all.suffix(256)))
      try file().store(peers.keys, names: names)
      #expect(file().load() == .peers([.host(2, port: 8946), .host(3, port: 9000)], names: names))
    }
  }

  @Test("A saved address that was left alone is dialed again when a slow entry names it")
  func namedByEntry() {
    var loop = TestLoop.started(["a", "b"])
    let seed = Seed.host(2, port: 8946)
    loop.send(.lookupFinished(0, Self.failure), answersSavedPeers: false)
    loop.send(.savedPeers([seed]))
    loop.fire(.gather)
    #expect(loop.machine.seeds.isOnlySaved(seed) && loop.machine.expectsSeeds)
    loop.finish([seed], .failed(reason: "a stranger"))
    loop.answer(1, [.host(2)])
    #expect(loop.dials == [[seed], [seed]] && !loop.machine.seeds.isOnlySaved(seed) && !loop.machine.expectsSeeds)
    loop.finish([seed], .joined(name: "b"))
    #expect(loop.phase == .joined)
  }

  @Test("Saved peers are not dialed after a join")
  func afterJoin() {
    var loop = TestLoop.started(["a"])
    loop.send(.lookupFinished(0, Self.failure), answersSavedPeers: false)
    loop.send(.members(live: 1))
    loop.send(.savedPeers([.host(2, port: 8946)]))
    loop.fire(.gather)
    #expect(loop.dials.isEmpty)
  }

  @Test("Saved peers are also read if a lookup takes longer than the attempt")
  func slowLookup() {
    var loop = TestLoop.started(["a"])
    loop.fire(.attemptEnd)
    #expect(loop.actions.contains(.readSavedPeers))
  }
}

extension PeersFile {
  func store(_ peers: [HostPort: String]) throws {
    var names = SavedNames()
    names.add(peers.values, at: now)
    try store(peers.keys, names: names)
  }

  /// The addresses in the file; nil if it cannot be used.
  var seeds: [Seed]? { if case .peers(let seeds, _) = load() { seeds } else { nil } }
}

extension PeersFile.Fingerprint {
  /// Creates the fingerprint of a configuration without entries.
  init(scope: String) {
    self.init(entries: [], registry: ProviderRegistry([]), environment: [:], label: scope, machine: "", keys: [])
  }
}
