public import JoinPrimitives

/// A membership layer, which keeps this node in a cluster and knows the other members.
///
/// ``ClusterNode`` calls ``run()`` once. All other methods may be called at any time, also before the driver runs and
/// after it has ended. They then behave as for an empty cluster, or throw ``MembershipError``. ``join(_:)`` may wait
/// until the driver runs.
///
/// See <doc:WritingAMembershipDriver>.
public protocol MembershipDriver: Sendable {
  /// Runs the layer until the task is cancelled, also after ``leave()``.
  ///
  /// - Throws: An error if the layer cannot start, for example because its port is in use.
  func run() async throws

  /// This node; nil while the layer does not know it.
  var localMember: Member? { get async }

  /// Returns all members that the layer knows, including this node.
  func members() async throws -> [Member]

  /// Whether another member has shown that it has accepted this node.
  ///
  /// Until then, this node has not joined, even if it knows all members, since perhaps none of them can reach it.
  /// The default is true.
  var isAccepted: Bool { get async }

  /// The events in their order, for one reader.
  ///
  /// The stream drops the oldest events when it is not read in time, so ``members()`` is the reliable source.
  var events: AsyncStream<MembershipEvent> { get }

  /// Dials the seeds, and joins the cluster through a few of those that answer.
  ///
  /// Several joins may run at the same time.
  ///
  /// - Parameter seeds: The seeds, each with a port. More may arrive while others are being dialed.
  /// - Returns: One outcome for each seed, as soon as it is known. The stream ends after `seeds` has ended and the last
  ///   outcome was reported. When its reader stops, all dials end.
  func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome>

  /// Joins like ``join(_:)``, with what the node knows about the seeds. This is the method that the node calls.
  ///
  /// The default calls ``join(_:)``. A driver that wraps another one passes the context on.
  func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome>

  /// The optional abilities of the layer, which never change. By default, it has none.
  var capabilities: DriverCapabilities { get }

  /// Replaces the tags of this node.
  ///
  /// - Throws: ``MembershipError`` if the tags are invalid, or if the layer has no tags.
  func setTags(_ tags: [String: String]) async throws

  /// Tells the other members that this node leaves the cluster. Later joins fail.
  func leave() async throws

  /// Marks a failed member as left on all members.
  ///
  /// - Parameters:
  ///   - name: The name of the member.
  ///   - prune: Whether the members also remove it from their lists.
  /// - Throws: ``MembershipError`` if there is no such member, if it has neither failed nor left, or if the layer
  ///   cannot do this, which is the default.
  func forceLeave(_ name: String, prune: Bool) async throws

  // Drivers for the first release implement these two. See Deprecated.swift.

  @_documentation(visibility: internal)
  @available(*, deprecated, message: "a driver needs no name")
  static var name: String { get }

  @_documentation(visibility: internal) @_disfavoredOverload
  @available(*, deprecated, message: "use the join(_:) that takes an AsyncStream<[Seed]>")
  func join(_ seeds: [Seed]) -> AsyncStream<SeedOutcome>
}

extension MembershipDriver {
  /// True, for layers that list members only once one of them has accepted this node.
  public var isAccepted: Bool { get async { true } }

  /// Ignores the context, for layers that treat all seeds alike.
  public func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> { join(seeds) }

  /// None of the optional abilities.
  public var capabilities: DriverCapabilities { DriverCapabilities() }

  /// Throws, for layers that cannot make members leave.
  public func forceLeave(_ name: String, prune: Bool) async throws {
    throw MembershipError(
      .rejected, "cannot make a member leave: this kind of membership does not support it",
      remedy: "stop that member, or remove it with the cluster's own tools")
  }
}

/// An event of a membership layer.
///
/// The cases are final: no release adds one, so a `switch` needs no `default`.
public enum MembershipEvent: Sendable, Equatable {
  /// Members that have joined, left or changed, in their new state. Empty if members were only removed from the list,
  /// or if only ``MembershipDriver/isAccepted`` has become true.
  case changed([Member])
  /// The layer can be used, for example because its socket is bound.
  ///
  /// After ``unavailable(reason:)``, a node that waits for its next attempt starts it at once.
  case available
  /// The layer cannot be used. The driver tries to reach it again.
  case unavailable(reason: String)
}

/// An error of a membership layer.
public struct MembershipError: Error, Sendable, CustomStringConvertible {
  /// The kind of an error.
  public struct Code: Sendable, Hashable {
    private let text: String
    private init(_ text: String) { self.text = text }
    /// A setting of the layer is invalid.
    public static let configuration = Code("configuration")
    /// The layer cannot be used.
    public static let unavailable = Code("unavailable")
    /// The password or key is refused, or cannot be read.
    public static let denied = Code("denied")
    /// The layer does not follow the protocol.
    public static let protocolViolation = Code("protocol violation")
    /// The layer has refused a request.
    public static let rejected = Code("rejected")
  }

  /// The kind of the error.
  public let code: Code
  /// The cause.
  public let message: String
  /// The action that solves it; empty if the evidence points to none.
  public let remedy: String
  /// Whether the layer's port is closed. Any other failure leaves open whether its program runs.
  package var isPortClosed: Bool = false

  /// Creates an error from its kind, its cause and a remedy.
  public init(_ code: Code, _ message: String, remedy: String) {
    self.code = code
    self.message = message
    self.remedy = remedy
  }

  /// Message and remedy in one line.
  public var description: String { message.withRemedy(remedy) }
}
