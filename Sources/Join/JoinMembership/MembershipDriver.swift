public import JoinPrimitives

/// A membership layer, which keeps this node in a cluster and knows the other members.
///
/// ``ClusterNode`` calls ``run()`` once. All other methods may be called at any time, even before the driver runs or
/// after it has stopped. At those times, they behave as if the cluster were empty, or throw ``MembershipError``.
/// ``join(_:)`` may wait until the driver runs.
///
/// See <doc:WritingAMembershipDriver>.
public protocol MembershipDriver: Sendable {
  /// Runs the membership layer until the task is canceled. The method keeps running even after ``leave()``.
  ///
  /// - Throws: An error if the layer cannot start, for example because its port is in use.
  func run() async throws

  /// This node as a member; nil while the membership layer does not know this node's details.
  var localMember: Member? { get async }

  /// Returns all members that the layer knows, including this node.
  func members() async throws -> [Member]

  /// Whether another member has shown that it has accepted this node.
  ///
  /// Until a member has accepted this node, the node does not count as joined. This holds even if the node knows all
  /// members, because they may be unable to reach it. The default is true.
  var isAccepted: Bool { get async }

  /// The membership events, in the order in which they happened. The stream supports only one reader.
  ///
  /// The stream drops the oldest events when it is not read in time, so ``members()`` is the reliable source.
  var events: AsyncStream<MembershipEvent> { get }

  /// Dials the seeds, and joins the cluster through a few of those that answer.
  ///
  /// Several joins may run at the same time.
  ///
  /// - Parameter seeds: The seeds, each with a port. More may arrive while others are being dialed.
  /// - Returns: One outcome for each seed, as soon as it is known. The stream ends after `seeds` has ended and the last
  ///   outcome has been reported. When the caller stops reading the stream, all dials end.
  func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome>

  /// Joins like ``join(_:)``, and also receives what the node knows about the seeds. The node calls this method.
  ///
  /// The default implementation calls ``join(_:)``. A driver that wraps another driver must pass the context on.
  func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome>

  /// The optional abilities of the driver. The value must never change. By default, a driver has no such abilities.
  var capabilities: DriverCapabilities { get }

  /// Replaces the tags of this node.
  ///
  /// - Throws: ``MembershipError`` if the tags are invalid, or if the layer has no tags.
  func setTags(_ tags: [String: String]) async throws

  /// Tells the other members that this node is leaving the cluster. Later joins fail.
  func leave() async throws

  /// Marks a failed member as left on all members.
  ///
  /// - Parameters:
  ///   - name: The name of the member.
  ///   - prune: Whether the other members also remove this member from their lists.
  /// - Throws: ``MembershipError`` if there is no such member, if the member has neither failed nor left, or if the
  ///   layer does not support this operation. The default implementation always throws.
  func forceLeave(_ name: String, prune: Bool) async throws
}

extension MembershipDriver {
  /// Always true by default. This suits layers that list other members only after a member has accepted this node.
  public var isAccepted: Bool { get async { true } }

  /// Ignores the context by default. This suits layers that treat all seeds alike.
  public func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> { join(seeds) }

  /// By default, a driver has none of the optional abilities.
  public var capabilities: DriverCapabilities { DriverCapabilities() }

  /// Always throws by default. This suits layers that cannot make members leave.
  public func forceLeave(_ name: String, prune: Bool) async throws {
    throw MembershipError(
      .rejected, "cannot make a member leave: this kind of membership does not support it",
      remedy: "stop that member, or remove it with the cluster's own tools")
  }
}

/// An event of a membership layer.
///
/// No future release will add a case, so a `switch` needs no `default`.
public enum MembershipEvent: Sendable, Equatable {
  /// Some members have joined, left or changed. The array holds their new state. It is empty if members were only
  /// removed from the list, or if only this node's own standing has changed, such as ``MembershipDriver/isAccepted``.
  case changed([Member])
  /// The layer can be used, for example because its socket is bound.
  ///
  /// If this event follows ``unavailable(reason:)``, a node that is waiting for its next join attempt starts the
  /// attempt at once.
  case available
  /// The layer cannot be used. The driver tries to reach it again.
  case unavailable(reason: String)
}

/// An error of a membership layer.
public struct MembershipError: Error, Sendable, Equatable, CustomStringConvertible {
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
  /// What the user can do to fix the error; empty if no remedy is known.
  public let remedy: String
  /// Whether the port of the membership layer is closed, which shows that the service behind it is not running. After
  /// any other failure, the service may or may not be running.
  package var isPortClosed: Bool = false

  /// Creates an error from its kind, its cause and a remedy.
  public init(_ code: Code, _ message: String, remedy: String) {
    self.code = code
    self.message = message
    self.remedy = remedy
  }

  /// Message and remedy in one line.
  public var description: String { explanation.description }

  package var explanation: Explanation { Explanation(message, remedy: remedy) }
}
