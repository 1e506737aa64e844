package import AgentAPI

/// The result of `dkron doctor`, with the field names of its JSON. Text in it may come from the network.
package struct Diagnosis: Codable, Sendable {
  /// This node, or the program of a sidecar.
  package struct Node: Codable, Sendable {
    package var name: String
    /// The address that it advertises, or would advertise.
    package var address: String
    /// Whether it already advertises that address.
    package var isRunning: Bool = true
    /// The product of a sidecar's program.
    package var product: String?
  }

  package struct Entry: Codable, Sendable {
    /// The entry without secrets.
    package var entry: String
    /// What it has found and skipped, in one line.
    package var result: String
    package var found: Int
    /// The number of skipped machines by reason.
    package var skipped: [String: Int]
    /// Whether it is an address, which needs no lookup.
    package var isAddress: Bool
  }

  package struct Seed: Codable, Sendable {
    package var address: String
    /// The address that the node there advertises.
    package var advertised: String?
    package var name: String?
    package var product: String?
    /// The number of its cluster, from 1.
    package var cluster: Int?
    /// `ok`, `this_node`, `not_checked`, or the kind of its first problem.
    package var result: String
  }

  /// A member that was tested at the addresses that it advertises.
  package struct Member: Codable, Sendable {
    package var name: String
    package var address: String
    /// `ok`, or the kind of its problem.
    package var result: String
  }

  package struct Cluster: Codable, Sendable {
    /// The names of the live members.
    package var members: [String]
    /// The names of the live servers of Dkron, Consul or Nomad.
    package var servers: [String]
  }

  package struct Problem: Codable, Sendable {
    package var kind: String
    /// The cause and the remedy.
    package var message: String
    /// The seeds, members or entries that have it.
    package var affected: [String] = []
  }

  /// Whose settings were tested, in words.
  package var settings: String = ""
  /// Whether the running agent has made the tests.
  package var examinesAgent: Bool = false
  /// The configuration file; nil if there is none.
  package var config: String?
  /// The setting `membership`; nil if the configuration is invalid.
  package var membership: String?
  /// Whether there is a gossip key; nil if that is unknown.
  package var encrypted: Bool?
  package var node: Node?
  package var entries: [Entry] = []
  package var seeds: [Seed] = []
  package var clusters: [Cluster] = []
  package var members: [Member] = []
  package var votes: [VoteStatus] = []
  /// What may be intended, and so does not change the exit code.
  package var warnings: [String] = []
  package var problems: [Problem] = []
  /// What the tests have left out, or cannot show on this machine.
  package var notChecked: String = "whether other nodes can reach this machine"
}
