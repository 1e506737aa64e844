extension Member {
  /// Whether this is a node of Dkron's scheduler that has not left. One that has failed may return.
  package var isDkron: Bool { status != .left && DkronTags.markDkron(tags) }

  /// Whether this is a Dkron server that has not left, and so has a vote in Dkron's Raft cluster.
  package var isDkronServer: Bool { isDkron && tags["server"] == "true" }
}

/// The tags with a meaning for Dkron.
package enum DkronTags {
  /// Returns whether these are the tags of a Dkron node.
  package static func markDkron(_ tags: [String: String]) -> Bool { tags["role"] == "dkron" }

  /// Returns whether these are the tags of a Dkron that cannot work yet. It adds both tags at the end of its start.
  ///
  /// The leader would send such a node jobs, which are lost. And a server that gets them after its join starts no first
  /// election.
  package static func markStart(_ tags: [String: String]) -> Bool {
    markDkron(tags) && tags["port"] == nil && tags[rpcAddress] == nil
  }

  /// Returns the tags that a node without a scheduler can send to Dkron members.
  ///
  /// Dkron sends jobs to all members with its `region`. While it has no leader, it reports a member without `rpc_addr`
  /// as the leader.
  package static func harmless(_ tags: [String: String]) -> [String: String] {
    var tags = tags
    tags[region] = nil
    if tags[rpcAddress]?.isEmpty ?? true { tags[rpcAddress] = noAddress }
    return tags
  }

  /// The name of the tag with the address at which a Dkron node receives jobs.
  package static let rpcAddress = "rpc_addr"
  /// Its value for a node that receives no jobs.
  package static let noAddress = "none"
  /// The name of the tag by which Dkron chooses the nodes for a job.
  package static let region = "region"
}
