import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import RetryJoin

@Suite("Entries that find nothing, and the problem of a node that has not joined")
struct EmptyResultTests {
  /// What the lookup of an entry ends with.
  enum Answer {
    case noMachine, emptyList, thisNode, refused, missingName, failure
  }

  private static func loop(_ answers: [Answer], _ configuration: RetryJoinConfiguration = .init()) -> TestLoop {
    var loop = TestLoop.started(answers.indices.map { "entry\($0)" }, configuration)
    end(&loop, with: answers)
    return loop
  }

  private static func end(_ loop: inout TestLoop, with answers: [Answer]) {
    for (index, answer) in answers.enumerated() {
      switch answer {
      case .noMachine:
        loop.send(.lookupFinished(index, EntryReport(entry: "", found: 0, rowCount: 0, listsMachines: true)))
      case .emptyList: loop.answer(index)
      case .thisNode:
        loop.findSeeds(index, [.host(1)])
        loop.send(.lookupFinished(index, EntryReport(entry: "", found: 1, listsMachines: true)))
      case .refused:
        loop.answer(index, [.host(UInt8(index + 2))])
        loop.finish([.host(UInt8(index + 2), port: 8946)], .refused)
      case .missingName:
        loop.fail(index, DiscoveryError(NameResolutionError(name: "a", reason: .notFound), in: "dns"))
      case .failure:
        loop.send(.lookupFinished(index, EntryReport(entry: "", found: 0, error: .missingFile, listsMachines: true)))
      }
    }
  }

  static let results: [([Answer], RetryJoinStatus.Phase, Finding.Kind?)] = [
    ([.noMachine], .waiting, .notJoined), ([.noMachine, .noMachine], .waiting, .notJoined),
    ([.emptyList], .alone, .notJoined), ([.noMachine, .emptyList], .alone, .notJoined),
    ([.thisNode], .alone, nil), ([.noMachine, .thisNode], .alone, nil), ([.missingName, .thisNode], .alone, nil),
    ([.thisNode, .refused], .waiting, .notJoined), ([.missingName], .waiting, .notJoined),
    ([.failure], .waiting, .lookupFailed), ([.failure, .refused], .waiting, .lookupFailed),
  ]

  @Test("Only a cloud must list a machine, and only a node that finds itself has no problem", arguments: results)
  func result(_ answers: [Answer], _ phase: RetryJoinStatus.Phase, _ kind: Finding.Kind?) {
    var loop = Self.loop(answers)
    loop.advance(by: .seconds(60))
    let status = loop.status
    #expect(status.phase == phase)
    #expect(status.firstProblem?.kind == kind)
    #expect(status.firstProblem?.delay == kind.map { _ in .seconds(60) })
  }

  @Test(
    "A query that finds no machine counts for both limits, and an empty list for neither", arguments: [true, false])
  func limits(isCloud: Bool) {
    let answers: [Answer] = [isCloud ? .noMachine : .emptyList]
    var counted = Self.loop(answers, RetryJoinConfiguration(maxAttempts: 2))
    counted.fire(.wait)
    Self.end(&counted, with: answers)
    var timed = Self.loop(answers, RetryJoinConfiguration(deadline: .seconds(1)))
    timed.fire(.deadline)
    for loop in [counted, timed] {
      #expect((loop.exhaustion?.description.contains("no machine matched") == true) == isCloud)
      #expect(loop.phase == (isCloud ? .exhausted : .alone))
      #expect(loop.status.firstProblem != nil)
    }
  }

  @Test("The problem has the cause of each entry, lasts through the next attempt, and ends with the join")
  func causes() throws {
    var loop = Self.loop([.noMachine, .missingName, .refused, .noMachine])
    let problem = try #require(loop.status.firstProblem)
    for cause in ["entry0, entry3: nothing found: no machine matched", "entry1: a: no address", "10.0.0.4:8946"] {
      #expect(problem.message.contains(cause))
    }
    loop.fire(.wait)
    #expect(loop.phase == .attempting && loop.status.firstProblem == problem)
    loop.answer(2, [.host(4)])
    loop.finish([.host(4, port: 8946)], .joined(name: "b"))
    #expect(loop.status.firstProblem == nil)
  }

  @Test("The problem of many entries stays short")
  func manyEntries() throws {
    let message = try #require(Self.loop(Array(repeating: .refused, count: 200)).status.firstProblem?.message)
    #expect(message.hasSuffix("and 197 more: \(SeedFault.refused.explanation)"))
    #expect(message.count < 1000)
  }

  @Test("A failed lookup is no second problem, and a single one does not change the kind")
  func failedLookups() {
    var loop = Self.loop([.failure, .refused])
    #expect(loop.status.firstProblem?.kind == .notJoined)
    loop.advance(by: .seconds(60))
    loop.fire(.wait)
    Self.end(&loop, with: [.failure, .refused])
    #expect(loop.status.findings().map { $0.message.contains("10.0.0.3") } == [true])
  }

  @Test("A seed of another cluster is the only problem")
  func otherCluster() {
    var loop = TestLoop.started(["a"])
    loop.answer(0, [.host(2)])
    loop.finish([.host(2, port: 8946)], .otherCluster(reason: "it has another key"))
    #expect(loop.status.findings().map(\.kind) == [.otherCluster])
  }

  @Test("So is a name conflict that the driver reports")
  func nameConflict() {
    let conflict = Finding(.nameConflict, "")
    #expect(Self.loop([.refused]).status.findings(beside: [conflict]) == [])
  }
}

extension RetryJoinStatus {
  fileprivate var firstProblem: Finding? { findings().first { $0.severity == .problem } }
}
