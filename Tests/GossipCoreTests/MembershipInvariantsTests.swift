import JoinMembership
import JoinPrimitives
import Testing

@testable import GossipCore
@testable import SimulationKit

@Suite("Membership invariants")
struct MembershipInvariantsTests {
  /// Changes of a member. If the last one breaks a rule, `violation` is a part of the message.
  struct History: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let changes: [(kind: MemberChange.Kind, incarnation: UInt32, after: Duration)]
    var mayLeave = false
    let violation: String?
  }

  static let histories = [
    History(
      testDescription: "a leave without a request", changes: [(.joined, 1, .zero), (.left, 1, .zero)],
      violation: "was not told to leave"),
    History(
      testDescription: "a leave", changes: [(.joined, 1, .zero), (.leaving, 1, .zero), (.left, 1, .zero)],
      mayLeave: true, violation: nil),
    History(
      testDescription: "an incarnation that decreases", changes: [(.joined, 3, .zero), (.updated, 2, .zero)],
      violation: "decrease from 3"),
    History(
      testDescription: "a return without a refutation",
      changes: [(.joined, 1, .zero), (.failed, 1, .zero), (.joined, 1, .zero)], violation: "without a refutation"),
    History(
      testDescription: "a return by a refutation",
      changes: [(.joined, 1, .zero), (.failed, 1, .zero), (.joined, 2, .zero)], violation: nil),
    History(
      testDescription: "a return after the incarnation was forgotten",
      changes: [(.joined, 5, .zero), (.failed, 5, .zero), (.joined, 1, .seconds(31))], violation: nil),
  ]

  @Test("A change that breaks a rule is reported, and no other change is", arguments: histories)
  func history(_ history: History) {
    var invariants = MembershipInvariants()
    var now = GossipInstant()
    var violations: [String?] = []
    let member = Member(name: "n", address: .loopbackV4, port: 1)
    for change in history.changes {
      now = now.advanced(by: change.after)
      violations.append(
        invariants.violation(
          in: MemberChange(kind: change.kind, member: member), incarnation: change.incarnation,
          mayLeave: history.mayLeave, gossipToTheDeadTime: .seconds(30), now: now))
    }
    let last = violations.removeLast()
    #expect(violations.allSatisfy { $0 == nil })
    if let expected = history.violation {
      #expect(last?.contains(expected) == true)
    } else {
      #expect(last == nil)
    }
  }
}
