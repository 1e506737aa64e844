package import RetryJoin

extension ClusterNode {
  /// The intervals and limits of joining and leaving.
  ///
  /// By default, a node tries to join until it succeeds. The limits do not apply while the node is
  /// ``RetryJoinStatus/Phase/alone``, that is, while its entries lead to no other address.
  ///
  /// Logs and errors write the names of these properties with hyphens: `retry-max` is ``retryMax``.
  public struct Configuration: Sendable {
    /// The longest usual wait between two attempts to join, at least 100 ms.
    ///
    /// The first waits are shorter, unless ``retryMax`` is set.
    public var retryInterval: Duration
    /// The number of attempts that may fail before the first join, at least 1; nil for no limit.
    public var retryMax: Int?
    /// The time within which the first join must succeed; nil for no limit.
    public var retryDeadline: Duration?
    /// How often the cluster looks up the entries again, to merge with members that it misses; nil for never.
    public var rejoinInterval: Duration?
    /// The port of seeds without one; nil for the port of this node.
    public var joinPort: UInt16?
    /// How long the node may take to tell the other members that it leaves.
    public var leaveTimeout: Duration
    /// Whether a node that has lost all its Dkron, Consul or Nomad servers joins servers with other names, even if
    /// nothing shows that the old ones have stopped. If they were only cut off, the two clusters merge.
    public var followsWithoutEvidence: Bool = false
    /// The action when ``retryMax`` or ``retryDeadline`` is reached.
    package var onExhausted: RetryJoinConfiguration.ExhaustedPolicy = .exit
    /// Whether there is only one attempt, of at most ``retryInterval``, and its failure is only a warning.
    package var isOneShot: Bool = false
    /// Whether the port of this node is the bound one, as in Dkron. Otherwise, it is the advertised one.
    package var joinsAtBoundPort: Bool = false

    /// Creates a configuration from the values of its properties.
    public init(
      retryInterval: Duration = .seconds(30), retryMax: Int? = nil, retryDeadline: Duration? = nil,
      rejoinInterval: Duration? = .seconds(900), joinPort: UInt16? = nil, leaveTimeout: Duration = .seconds(12)
    ) {
      self.retryInterval = retryInterval
      self.retryMax = retryMax
      self.retryDeadline = retryDeadline
      self.rejoinInterval = rejoinInterval
      self.joinPort = joinPort
      self.leaveTimeout = leaveTimeout
    }

    /// The part for the retry loop, in which zero means no limit.
    var loop: RetryJoinConfiguration {
      if isOneShot { return .oneShot(timeout: retryInterval) }
      var loop = RetryJoinConfiguration(
        interval: retryInterval, maxAttempts: retryMax.map { max($0, 1) } ?? 0,
        deadline: retryDeadline.map { max($0, .nanoseconds(1)) } ?? .zero, onExhausted: onExhausted,
        rejoinInterval: rejoinInterval ?? .zero)
      loop.followsWithoutEvidence = followsWithoutEvidence
      return loop
    }
  }
}
