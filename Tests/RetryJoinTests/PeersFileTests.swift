import Foundation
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
      #expect(file().load() == .init())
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
      #expect(file("web-1").load() == .init())
      #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path()) == ["join"])
      #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path() + "/join").count == 1)
    }
  }

  @Test("A file is ignored if it belongs to another configuration or machine, or if it is too old")
  func ignored() throws {
    try withFolder {
      try file().store(peers)
      #expect(
        file(fingerprint: "other").load().objection == "the file belongs to another configuration or machine")
      clock.advance(by: .seconds(72 * 3600))
      #expect(file().seeds == [.host(2, port: 8946), .host(3, port: 9000)])
      clock.advance(by: .seconds(1))
      #expect(file().load().objection == "the file is older than 72 hours")
    }
  }

  @Test("A clock that is behind loses no peers", arguments: [120, 50 * 365 * 86400])
  func clockBehind(seconds: Int) throws {
    try withFolder {
      try file().store(peers)
      clock.advance(by: .seconds(-seconds))
      #expect(file().seeds == [.host(2, port: 8946), .host(3, port: 9000)])
      #expect(file().load().memory.peersTime == 0)
    }
  }

  @Test("A file that is invalid or too large is ignored")
  func invalid() throws {
    try withFolder {
      try file().store(peers)
      for text in ["", "{", "[]", #"{"version":1}"#] {
        try text.write(toFile: file().path, atomically: false, encoding: .utf8)
        #expect(file().load().objection == "the file is invalid", "\(text)")
        let log = LogCapture()
        #expect(PeersFileStore(file: file(), logger: log.logger).recall() == ClusterMemory())
        #expect(log.text.contains("saved peers ignored cause=the file is invalid file=\(file().path)"))
      }
      try String(repeating: " ", count: 4 << 20).write(toFile: file().path, atomically: false, encoding: .utf8)
      #expect(file().load().objection == "\(file().path) is larger than 3145728 bytes")
    }
  }

  @Test("An impossible time in a file is either too old, or counts as the present", arguments: [Int64.min, .max])
  func impossibleTime(written: Int64) throws {
    try withFolder {
      try file().store(peers)
      let fingerprint = PeersFile.Fingerprint(scope: "abc").current
      let text = #"{"version":2,"fingerprint":"\#(fingerprint)","written":\#(written),"peers":["10.0.0.2:8946"]}"#
      try text.write(toFile: file().path, atomically: false, encoding: .utf8)
      #expect(file().load().objection == (written < 0 ? "the file is older than 72 hours" : nil))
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

  @Test("Servers and strangers outlast other entries, but neither another label nor three days")
  func memory() throws {
    try withFolder {
      func file(entry: String, label: String = "") throws -> PeersFile {
        let fingerprint = PeersFile.Fingerprint(
          entries: [try JoinEntry.parse(entry)], registry: ProviderRegistry([]), environment: [:], label: label,
          machine: "", keys: [])
        return PeersFile(
          dataDirectory: folder.path(), nodeName: "a", files: LocalFileSystem(), fingerprint: { fingerprint },
          wallClock: clock)
      }
      var memory = ClusterMemory()
      var run = ProgramRun()
      _ = memory.observe(
        Census(local: .server(1), others: LiveMembers(among: [.server(2), .server(3)])), during: &run, at: 0)
      memory.learn(from: .refusal(of: [.server(11), .worker(12)]), during: &run, at: 0)
      try file(entry: "a").store(memory, at: 0)
      #expect(try file(entry: "a").load().memory == memory && memory.servers.all.count == 3)
      memory.forgetPeers()
      #expect(try file(entry: "b").load().memory == memory)
      #expect(try file(entry: "a", label: "x").load().memory == ClusterMemory())
      clock.advance(by: .seconds(72 * 3600 + 1))
      #expect(try file(entry: "a").load().memory == ClusterMemory())
    }
  }

  @Test("Of nodes that come and go, the newest stay, and the longest names still fit into the file")
  func limits() throws {
    try withFolder {
      let padding = String(repeating: "\u{1}", count: 500)
      func member(_ number: Int, isServer: Bool = true) -> Member {
        let tags = ["role": "dkron", "server": "\(isServer)", "region": padding]
        return Member(name: "\(number)\(padding)", address: .loopbackV4, port: UInt16(number), tags: tags)
      }
      var memory = ClusterMemory()
      var run = ProgramRun()
      for number in 1...300 {
        let others = [member(number)] + (number < 300 ? [] : (3000..<3200).map { member($0, isServer: false) })
        _ = memory.observe(
          Census(local: member(999), others: LiveMembers(among: others)), during: &run, at: Int64(number - 300))
        memory.learn(
          from: .refusal(of: [member(1000 + number), member(2000 + number, isServer: false)]), during: &run,
          at: Int64(number - 300))
      }
      #expect([memory.servers, memory.strangers, memory.strangeWorkers].map(\.all.count) == [64, 64, 64])
      #expect(memory.peers.count == 128 && memory.names.all.count == 256 && memory.strangers.all.last?.port == 1237)
      try file().store(memory, at: 0)
      #expect(file().load().memory == memory)
    }
  }

  @Test("A saved address that was left alone is dialed again when a slow entry names it")
  func namedByEntry() {
    var loop = TestLoop.started(["a", "b"])
    let seed = Seed.host(2, port: 8946)
    loop.send(.lookupFinished(0, Self.failure), answersSavedPeers: false)
    loop.send(.savedPeers([seed]))
    loop.fire(.gather)
    #expect(loop.terms(seed).source == .memory && loop.machine.expectsSeeds)
    loop.finish([seed], .failed(reason: "a stranger"))
    loop.answer(1, [.host(2)])
    #expect(loop.dials == [[seed], [seed]] && loop.terms(seed).source == .entry && !loop.machine.expectsSeeds)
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
    var memory = ClusterMemory()
    memory.peers = Set(peers.keys)
    memory.names.add(peers.values.map { ($0, 0) })
    try store(memory, at: 0)
  }

  var seeds: [Seed] { load().seeds }
}

extension PeersFile.Fingerprint {
  /// Creates the fingerprint of a configuration without entries.
  init(scope: String) {
    self.init(entries: [], registry: ProviderRegistry([]), environment: [:], label: scope, machine: "", keys: [])
  }
}
