import Glibc
import JoinDrivers
import JoinPrimitives
import JoinTestKit
import Testing

@testable import DkronAgent
@testable import GossipCore
@testable import JoinMembership
@testable import PeerGossip
@testable import RetryJoin

@Suite("The loop and doctor say the same about a seed")
struct SeedFaultTests {
  private static let failures: [(StreamRequest.Failure, Finding.Kind)] = [
    (.refused, .refused), (.timedOut, .timedOut), (.unreachable(SocketFailure(errno: EHOSTUNREACH)), .unreachable),
    (.unreachable(SocketFailure(errno: ENETUNREACH)), .unreachable),
    (.unreachable(SocketFailure(errno: EMFILE)), .unreachable), (.silent, .noGossip), (.closed, .noGossip),
    (.notGossip("it is HTTP"), .noGossip), (.tooLong, .noGossip), (.otherKey, .otherKey), (.encrypted, .otherKey),
    (.notEncrypted, .otherKey), (.rejected("no"), .otherKey),
  ]

  @Test("Each failure has one cause and one remedy, and is one mistake for doctor", arguments: failures)
  func sameFinding(failure: StreamRequest.Failure, kind: Finding.Kind) throws {
    let seed = PeerAddress(try #require(IPAddress(bytes: [10, 0, 0, 9])), port: 8946)
    let program = Self.program(at: seed)
    let port = GossipPort(seed.port, own: seed.port, product: program.product)
    var scene = Scene(on: "w1", entries: ["10.0.0.9"], configuration: .init())
    scene.dials[9] = failure.seedResult(at: seed, beside: program)
    scene.faults[9] = failure.fault(at: port, keys: program.client.keys, beside: program)
    scene.pass(seconds: 120)
    let ofLoop = try #require(scene.status.diagnosis.problems.first?.details.first)
    let report = scene.doctorReport
    let ofDoctor = try #require(report.findings.first { $0.kind == kind }?.details.first)

    #expect(ofLoop.about.contains(.node(seed.endpoint)) && ofDoctor.about.contains(.node(seed.endpoint)))
    #expect(ofLoop.explanation == ofDoctor.explanation)
    #expect(scene.dials[9]?.fault?.isDown == scene.faults[9]?.isDown)
    #expect(report.seeds.map(\.result) == [kind.rawValue])
    #expect(report.diagnosis.problems.map(\.details) == [[ofDoctor]])
  }

  private static func program(at address: PeerAddress) -> ProgramState {
    let record = NodeState(name: "w1", address: address, meta: [], incarnation: 1, state: .alive, versions: .dkron)
    let state = RemoteState(PushPull(isJoin: false, nodes: [record]), isEncrypted: false)
    let transport = SocketTransport(connectTimeout: .seconds(1), clock: ContinuousClock())
    return ProgramState(state, of: record, transport: transport)
  }
}
