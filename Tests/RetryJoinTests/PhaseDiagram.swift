import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit

@testable import RetryJoin

/// The phases of the retry loop and the transitions between them, as a Mermaid diagram.
///
/// A search finds the transitions: it sends each event to the loop in each reachable state, with each configuration.
struct PhaseDiagram {
  /// An event with its label in the diagram.
  private struct Step: Sendable {
    let label: String
    let run: @Sendable (inout TestLoop) -> Void
  }

  private struct Transition: Hashable {
    let from: String
    let to: String
  }

  private static let configurations: [(entries: [String], RetryJoinConfiguration)] = [
    (["a"], RetryJoinConfiguration()),
    ([], RetryJoinConfiguration()),
    (["a"], RetryJoinConfiguration(deadline: .seconds(100))),
    (["a"], RetryJoinConfiguration(maxAttempts: 1)),
    (["a"], RetryJoinConfiguration(maxAttempts: 1, onExhausted: .continue)),
    (["a"], RetryJoinConfiguration(maxAttempts: 1, onExhausted: .standalone)),
    (["a"], .oneShot()),
  ]

  private static let steps = [
    Step(label: "start") { $0.send(.started) },
    Step(label: "this node is known") { $0.send(.local(.sample)) },
    Step(label: "a seed is found") { loop in
      if let index = loop.runningLookup { loop.findSeeds(index, [.host(2)]) }
    },
    Step(label: "a lookup succeeds") { loop in
      if let index = loop.runningLookup { loop.send(.lookupFinished(index, EntryReport(entry: "a", found: 1))) }
    },
    Step(label: "a lookup fails") { loop in
      if let index = loop.runningLookup { loop.fail(index, .denied) }
    },
    Step(label: "a seed accepts this node") { $0.finishDial(.joined(name: "b")) },
    Step(label: "a seed refuses") { $0.finishDial(.refused) },
    Step(label: "another member is live") { $0.send(.members(live: 1)) },
    Step(label: "no other member is live") { loop in
      loop.send(.members(live: 0))
      loop.fire(.isolation)
    },
    Step(label: "retry-interval is over") { $0.fire(.attemptEnd) },
    Step(label: "the wait is over") { $0.fire(.wait) },
    Step(label: "retry-deadline is over") { $0.fire(.deadline) },
    Step(label: "rejoin-interval is over") { $0.fire(.rejoinCheck) },
    Step(label: "reload") { $0.send(.reloaded(["a"])) },
    Step(label: "reload without entries") { $0.send(.reloaded([])) },
    Step(label: "manual join") { $0.send(.manualJoin) },
    Step(label: "the driver recovers") { $0.send(.driverRecovered) },
    Step(label: "stop") { $0.send(.stopRequested) },
  ]

  /// The phases in the order of the diagram.
  private static let phases = ["idle", "attempting", "waiting", "joined", "exhausted", "stopped"]
  /// The number of events in a row. More events lead to no other transition.
  private static let searchDepth = 7

  private var labels: [Transition: [String]] = [:]
  private var visitedStates: Set<String> = []

  /// Returns the diagram in Mermaid's syntax.
  static func render() -> String {
    var diagram = PhaseDiagram()
    for (index, (entries, configuration)) in configurations.enumerated() {
      diagram.search(from: TestLoop(entries, configuration), configuration: index)
    }
    return diagram.text
  }

  private mutating func search(from start: TestLoop, configuration: Int) {
    var loops = [start]
    for _ in 0..<Self.searchDepth {
      var next: [TestLoop] = []
      for loop in loops {
        for step in Self.steps {
          var after = loop
          after.clearActions()
          step.run(&after)
          add(Self.label(for: step, from: loop, to: after), from: loop.phaseName, to: after.phaseName)
          if visitedStates.insert("\(configuration) \(after.state)").inserted { next.append(after) }
        }
      }
      loops = next
    }
  }

  /// Returns the label of a step, or a more precise one if it does not explain the transition.
  private static func label(for step: Step, from before: TestLoop, to after: TestLoop) -> String {
    switch (before.phaseName, after.phaseName) {
    case ("joined", "idle"): "\(step.label), and there is no entry"
    case ("joined", "waiting"), ("exhausted", "waiting"): "\(step.label), and all entries are held"
    case ("joined", "exhausted"): "\(step.label), and no attempt is left"
    case ("attempting", "waiting") where after.phase == .alone: "no other node is found"
    case ("attempting", "waiting") where !step.label.hasPrefix("retry-"): "all lookups and dials end without a join"
    case ("attempting", "exhausted") where after.exhaustion == nil: "the only attempt of join finds no other node"
    case ("attempting", "exhausted") where !step.label.hasPrefix("retry-deadline"): "the last allowed attempt fails"
    default: step.label
    }
  }

  private mutating func add(_ label: String, from: String, to: String) {
    let transition = Transition(from: from, to: to)
    if from != to, labels[transition]?.contains(label) != true { labels[transition, default: []].append(label) }
  }

  private var text: String {
    var lines = ["stateDiagram-v2", "    [*] --> idle"]
    for from in Self.phases {
      for to in Self.phases {
        guard let labels = labels[Transition(from: from, to: to)] else { continue }
        lines.append("    \(from) --> \(to): \(labels.sorted().joined(separator: " / "))")
      }
    }
    return (lines + ["    stopped --> [*]"]).joined(separator: "\n")
  }
}

extension TestLoop {
  fileprivate var phaseName: String {
    switch machine.loop.phase {
    case .idle: "idle"
    case .attempting: "attempting"
    case .waiting: "waiting"
    case .joined: "joined"
    case .exhausted: "exhausted"
    case .stopped: "stopped"
    }
  }

  /// Everything that decides about the next phase, without times and numbers.
  fileprivate var state: String {
    let (search, status, times) = (machine.search, status, machine.timers)
    let lookups = search.entries.all.map { "\($0.isRunning) \($0.hasAnswered) \($0.hasFailed)" }
    let facts = [
      status.hasGivenUp, status.counters.isolations > 0, search.hasUnfinishedSeeds, search.seeds.joinPort == nil,
      status.liveMembers > 0, search.seeds.counts.possibleMembers > 0, machine.loop.phase == .joined(isPassive: true),
      machine.joined?.isChecking == true, search.hasReportedTooEarly,
    ]
    let timers = RetryJoinTimer.allCases.filter { times[$0] != nil }
    return "\(phaseName) \(status.phase) \(lookups) \(facts) \(timers)"
  }

  /// The first entry whose lookup runs.
  fileprivate var runningLookup: Int? { machine.search.entries.running.min() }

  /// Ends the dial of the seed, if there is one.
  fileprivate mutating func finishDial(_ result: DialResult) {
    if machine.isDialing { finish([.host(2, port: 8946)], result) }
  }
}
