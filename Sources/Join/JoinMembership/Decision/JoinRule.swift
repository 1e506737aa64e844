/// The rules that decide whether to join a seed. Their raw values appear in the debug log and in
/// `docs/internals/joining.md`.
///
/// When in doubt, the rules do what the program's built-in join would do: join what the entries find at the start, and
/// join no new nodes later. There must be no more than twelve rules. If a rare scenario would need another rule, the
/// manual lists that scenario as a limitation instead.
///
/// The rules use these terms:
///
/// | term | meaning |
/// |---|---|
/// | program | the member whose cluster is meant: this process, or the Dkron, Consul or Nomad beside a sidecar |
/// | run | the time from one start of the program to the next (`ProgramRun`) |
/// | side | a node with all members that it lists; this node has one, and so has the seed (`ClusterView`) |
/// | group | the servers that elect one leader, such as those of a Dkron region (`RaftGroup`) |
/// | cluster | a side that has had all the servers that it expects, even if it has lost some since |
/// | stranger | a node of a cluster that has run beside this node's own (`ClusterMemory`) |
/// | familiar | a side of whose servers this node knows at least half as its own |
/// | connected | two sides that share the seed or a server, so that gossip merges them anyway |
/// | unattached | a worker for which no server answers |
/// | follow | to join servers with other names, after all of this node's servers are lost |
/// | fresh | a side that has never listed another member |
/// | first attempt | the start of a run, until a whole search has led to a member, this node or another cluster |
/// | survey | what the other seeds have shown (`SeedSurvey`) |
/// | postponed | a seed that was only read, and is decided on after the others |
/// | blocked | a seed that a rule keeps this node from joining; if the obstacle may go, the loop dials it again |
package enum JoinRule: String, Sendable, CaseIterable {
  /// A starting node joins the best cluster or node that its entries find.
  case start
  /// A starting node joins a stranger (a cluster that it remembers as separate from its own) only if it finds nothing
  /// else.
  case onlyStranger = "only-stranger"
  /// A server that has elected itself joins another cluster only if the server is new, and the other cluster expects no
  /// more than one server. It always joins a cluster that already lists it.
  case selfElected = "self-elected"
  /// While one of its servers answers, a node joins only lost members of its own cluster, and workers without servers.
  case running
  /// A node that has lost all its servers chooses again as at a start, but never joins a cluster that it remembers as
  /// separate from its own. It follows other servers only with evidence that its own have stopped, and first gives
  /// those time to restart.
  case serversLost = "servers-lost"
  /// In a kind of cluster that has no servers, such as Serf or Alertmanager, every seed is joined.
  case noServers = "no-servers"
  /// The saved address of a former member is joined only if the node at that address still belongs to this cluster.
  case savedPeer = "saved-peer"
  /// A join waits until a Dkron or Alertmanager has finished starting.
  case unfinishedStart = "unfinished-start"
  /// A join waits while either side still lists a dead server as alive.
  case silentServer = "silent-server"
  /// A join waits while the two sides list the same node name at different addresses.
  case nameConflict = "name-conflict"
  /// A Dkron server that has voters does not join a cluster that has only other voters.
  case otherVoters = "other-voters"
  /// Dkron, Consul and Nomad are never joined to each other.
  case otherProduct = "other-product"
}
