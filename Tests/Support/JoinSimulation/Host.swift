import GossipCore
import JoinMembership
import JoinPrimitives
import PeerGossip

/// A machine with its disk. It outlasts its program and its agent.
final class Host {
  /// What the operator wants it to be. The entries go by this, whatever the file of the program says.
  enum Role {
    case server
    /// A worker or client, a server without a vote or of another region, or any program without servers.
    case worker
    /// An agent that is a member itself.
    case member
    /// A node of another product.
    case foreign
    /// A forgotten server with the file of Dkron's package. It may end in the cluster or outside.
    case stray
  }

  let name: String
  let role: Role
  /// The last byte of its address.
  var number: Int
  var tags: [String: String]
  /// The cluster that the operator wants it in: 0 for blue, and 1 for green.
  var home: Int
  /// Whether it has an entry at all. If not, others must find it.
  var hasEntry: Bool = true
  /// Whether its program has the file of Dkron's package, which has no entry. A sidecar has a file of its own.
  var hasPackageFile: Bool = false
  /// Whether it has the data of the first election, and so can do without `expect`.
  var isFounder: Bool = false
  var agent: SimulatedAgent?
  /// The index of the program's latest run in the gossip simulation.
  var machine: Int = 0
  var lastState: RemoteState?
  /// The content of its peers file.
  var saved: (memory: ClusterMemory, entry: String)?
  /// Only hosts of the same zone reach each other.
  var zone: Int = 0
  /// How much longer a connect to it takes.
  var lag: Duration = .zero
  var isDestroyed: Bool = false
  var past: Referee.Past = .init()

  init(_ name: String, _ role: Role, number: Int, tags: [String: String], home: Int) {
    self.name = name
    self.role = role
    self.number = number
    self.tags = tags
    self.home = home
  }

  var address: PeerAddress { PeerAddress(IPAddress(bytes: [10, 0, 0, UInt8(number)]) ?? .loopbackV4, port: 8946) }
  var label: String { "\(name)@\(number)" }
  var isServer: Bool { role == .server || hasPackageFile }
  var expect: Int? { tags["expect"].flatMap { Int($0) } }
}

extension Sequence<Host> {
  var labels: String { map(\.label).joined(separator: ", ") }

  func contains(_ host: Host) -> Bool { contains { $0 === host } }
}
