public import JoinPrimitives

/// A node of the cluster.
public struct Member: Sendable, Hashable {
  /// The state of a member.
  ///
  /// No future release will add a case, so a `switch` needs no `default`.
  public enum Status: String, Sendable, CaseIterable {
    /// The member answers.
    case alive
    /// The member has announced that it is leaving.
    case leaving
    /// The member has left, or was marked as left.
    case left
    /// The member has stopped answering without leaving.
    case failed
  }

  /// The name, unique in the cluster.
  public let name: String
  /// The address at which other members reach this member.
  public let address: IPAddress
  /// The port at which other members reach this member.
  public let port: UInt16
  /// The keys and values with which the member describes itself, for example `role=web`.
  public let tags: [String: String]
  /// The state of the member, as this node knows it.
  public var status: Status

  /// Creates a member from the values of its properties.
  public init(name: String, address: IPAddress, port: UInt16, tags: [String: String] = [:], status: Status = .alive) {
    self.name = name
    self.address = address
    self.port = port
    self.tags = tags
    self.status = status
  }

  /// The address with its port.
  public var endpoint: HostPort { HostPort(address, port: port) }
}
