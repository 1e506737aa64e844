/// The story of one seed, played with our agents and with the programs' own join.
///
/// It fails if the own join ends right in each of five draws of its chances, and we do not, or a minute after its
/// slowest draw. Nothing that an agent says is an excuse.
package struct Comparison: Sendable {
  /// A known way in which we are worse than the own join. The referee knows it from the facts of the story.
  package enum Exception: Sendable {
    /// A cloud has stopped listing a server while it was cut off, and so a worker has followed others.
    case movedTag
    /// The only Dkron server was replaced by one that had elected itself beside it, and so had other voters.
    case selfElectedReplacement
    /// A new node finds two clusters with the same number of servers, and joins neither.
    case equalClusters
    /// A node without a cluster has joined what its entry found, and the story has since given up that entry, or
    /// that cluster.
    case abandonedChoice
    /// A wrong entry has found a worker of another cluster while that had no server, and so has taken it.
    case takenWorker
    /// A partition has cut new servers off before the end of their start, and they have elected their own leader.
    case cutOffAtStart
  }

  package enum Result: Sendable, Hashable {
    case right
    /// We end wrong, and so does the own join in at least one draw.
    case bothWrong
    case exception(Exception)
    case failure(String)

    package var name: String {
      switch self {
      case .right: "right"
      case .bothWrong: "bothWrong"
      case .exception(let exception): "\(exception)"
      case .failure: "failure"
      }
    }
  }

  /// The own join is played for each seventh seed even if we are right.
  private static let sampleStep: UInt64 = 7
  private static let draws: UInt64 = 5
  /// The seconds of calm in which the own join must end right. Serf tries a reconnect every 30 s.
  private static let ownLimit: Int = 180
  /// The seconds by which we may be slower.
  private static let margin: Int = 60
  /// The seconds of calm in which our agents must end right.
  static let limit: Int = ownLimit + margin

  package let result: Result
  /// Whether the first draw of the own join has ended right; nil unless the seed is in the sample for that figure.
  package let isOwnJoinRight: Bool?
  /// The story with our agents.
  package let lines: [String]

  package init(seed: UInt64) {
    let story = Story(seed: seed, joiner: .agents)
    let seconds: Int? = story.play(limit: Self.limit)
    // A draw matters only while we may be worse than all of them.
    let isSample: Bool = seed.isMultiple(of: Self.sampleStep)
    var ownSeconds: [Int] = []
    var isWorse: Bool = isSample || seconds ?? .max > Self.margin
    for draw in 0..<Self.draws where isWorse {
      let own: Int? = Story(seed: seed, joiner: .programs(draw: draw)).play(limit: Self.ownLimit)
      if let own { ownSeconds.append(own) }
      isWorse = own.map { seconds ?? .max > $0 + Self.margin } ?? false
    }
    isOwnJoinRight = isSample ? !ownSeconds.isEmpty : nil
    lines = story.world.lines

    let referee: Referee = story.world.referee
    if let violation = referee.violation {
      result = .failure(violation)
    } else if !isWorse {
      result = seconds == nil ? .bothWrong : .right
    } else if let seconds {
      result = .failure("we are right after \(seconds) s, and the own join after \(ownSeconds) s")
    } else {
      result = referee.exception.map(Result.exception) ?? .failure("only the own join is right: \(referee.fault ?? "")")
    }
  }
}
