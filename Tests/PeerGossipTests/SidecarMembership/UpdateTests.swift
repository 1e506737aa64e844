import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("A sidecar whose program gets other settings")
struct UpdateTests {
  private let reads = AwaitableValue(0)
  private let adoptions = AwaitableValue(0)

  private static func program(_ name: String = "me", at host: UInt8 = 1, hasKey: Bool = false) -> FakeNode {
    var node = FakeNode(.init(name, at: host))
    node.encryption = hasKey ? .strict : .noKey
    return node
  }

  /// Returns a sidecar that has read its program at host 1 without a key. The program's file has these settings.
  private func network(
    host: UInt8 = 1, hasKey: Bool = false, _ change: ProgramUpdate.AddressChange = .unchanged
  ) async throws -> FakeNetwork {
    let configuration = SidecarConfiguration(
      address: ProgramAddress("10.0.0.\(host)"),
      keys: hasKey ? try KeyRing(parsing: Secret("MDEyMzQ1Njc4OWFiY2RlZg==")) : nil,
      keyOrigin: .dkronFile("dkron.yml"), keyRingFile: nil, label: .none)
    let update = ProgramUpdate(configuration, addressChange: change) { [adoptions] in adoptions.change { $0 += 1 } }
    let network = FakeNetwork([1: Self.program()]) { [reads] in
      reads.change { $0 += 1 }
      return update
    }
    _ = try await network.sidecar.readProgram()
    return network
  }

  @Test("The file is not read while the program answers")
  func working() async throws {
    try await network(hasKey: true).pass(seconds: 60)
    #expect(reads.current == 0)
  }

  @Test("Settings with which the program answers are kept, and it counts as started again")
  func adoption() async throws {
    let network = try await network(hasKey: true)
    try await network.pass(seconds: 60) { $0[1] = Self.program(hasKey: true) }
    #expect(await network.sidecar.primaryKey != nil)
    #expect(await network.sidecar.programStarts == 2)
    #expect(adoptions.current == 1)
    #expect(reads.current == 1)
    #expect(!network.log.texts(.warning).contains { $0.contains("it encrypts") })
  }

  @Test("Settings with which it does not answer change nothing, and cause no further warning")
  func unusedSettings() async throws {
    let network = try await network(hasKey: true)
    try await network.pass(seconds: 60) { $0[1] = nil }
    #expect(network.log.texts(.warning).count == 1)
    try await network.pass(seconds: 1) { $0[1] = Self.program() }
    #expect(try await network.sidecar.members().count == 1)
    #expect(adoptions.current == 0)
  }

  @Test(
    "If the file has lost its address, only a program with the same name counts",
    arguments: [(.removed, "me", 1), (.removed, "other", 0), (.replaced, "other", 1)]
      as [(ProgramUpdate.AddressChange, String, Int)])
  func otherAddress(change: ProgramUpdate.AddressChange, name: String, expected: Int) async throws {
    try await network(host: 2, change).pass(seconds: 10) { $0 = [2: Self.program(name, at: 2)] }
    #expect(adoptions.current == expected)
  }

  @Test(
    "The error is about the new address only if nothing answers at the old one",
    arguments: [(true, "10.0.0.2:8946: connection refused"), (false, "10.0.0.1:8946: it encrypts")])
  func error(isGone: Bool, expected: String) async throws {
    let network = try await network(host: 2, .replaced)
    try await network.pass(seconds: 60) { $0[1] = isGone ? nil : Self.program(hasKey: true) }
    #expect(network.log.texts(.warning).map { $0.contains(expected) } == [true])
  }

  @Test("A file that cannot be used is named once, and does not delay the next read")
  func invalidFile() async throws {
    let network = FakeNetwork([:]) { () throws(MembershipError) in
      throw MembershipError(.configuration, "the file is invalid", remedy: "correct it")
    }
    try await network.pass(seconds: 62)
    #expect(network.log.texts(.warning).map { $0.contains("refused, and the file is invalid") } == [true])
    try await network.pass(seconds: 1) { $0[1] = Self.program() }
    #expect(try await network.sidecar.members().count == 1)
  }
}
