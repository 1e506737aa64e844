extension Member {
  /// Whether this member is a node of the Dkron scheduler and has not left. A failed node counts, since it may return.
  package var isDkron: Bool { status != .left && DkronTags.markDkron(tags) }

  /// Whether this is a Dkron server that has not left, and so has a vote in Dkron's Raft cluster.
  package var isDkronServer: Bool { isDkron && tags["server"] == "true" }
}

/// The tags with a meaning for Dkron.
package enum DkronTags {
  /// Returns whether these are the tags of a Dkron node.
  package static func markDkron(_ tags: [String: String]) -> Bool { tags["role"] == "dkron" }

  /// Returns whether the tags belong to a Dkron node that is still starting. Dkron adds the tags `port` and `rpc_addr`
  /// only at the end of its start.
  ///
  /// A starting node must not be joined yet: the leader would send it jobs, and they would be lost. Also, a server that
  /// adds these tags only after it has joined does not start the first election.
  package static func markStart(_ tags: [String: String]) -> Bool {
    markDkron(tags) && tags["port"] == nil && tags[rpcAddress] == nil
  }

  /// Returns the tags, changed so that Dkron members do not mistake a node without a scheduler for a Dkron node.
  ///
  /// The `region` tag is removed, because Dkron sends jobs to all members in its region. A missing `rpc_addr` gets a
  /// placeholder, because while Dkron has no leader, it reports a member without that tag as the leader.
  package static func harmless(_ tags: [String: String]) -> [String: String] {
    var tags = tags
    tags[region] = nil
    if tags[rpcAddress]?.isEmpty ?? true { tags[rpcAddress] = noAddress }
    return tags
  }

  /// The name of the tag with the address at which a Dkron node receives jobs.
  package static let rpcAddress = "rpc_addr"
  /// The value of the `rpc_addr` tag for a node that receives no jobs.
  package static let noAddress = "none"
  /// The name of the tag by which Dkron chooses the nodes for a job.
  package static let region = "region"
}
