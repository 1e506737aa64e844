/// The rules that decide about a seed. The debug log and `docs/internals/joining.md` have their raw values.
///
/// In doubt, they do what the program's own join would do: at a start, it joins what the entries find, and later nobody
/// new. There are at most twelve. A rare story that would need a further one is a limit, which the manual states.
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
/// | fresh | a side that has never listed another member |
/// | first attempt | the start of a run, until a whole search has led to a member, this node or another cluster |
/// | survey | what the other seeds have shown (`SeedSurvey`) |
/// | postponed | a seed that was only read, and is decided on after the others |
/// | blocked | a seed that a rule keeps this node from joining; if the obstacle may go, the loop dials it again |
package enum JoinRule: String, Sendable, CaseIterable {
  /// A node that starts joins the best of what its entries find.
  case start
  /// It joins a remembered stranger if it finds nothing else.
  case onlyStranger = "only-stranger"
  /// A server that has elected itself joins another cluster only if it is new, and that one may be waiting for it.
  case selfElected = "self-elected"
  /// While one of its servers answers, a node joins only members that it misses, and workers without servers.
  case running
  /// A node that has lost all its servers starts anew, but joins no cluster that has run beside its own. Before
  /// an unknown cluster, it gives its own servers the time for a restart.
  case serversLost = "servers-lost"
  /// Where there are no servers, everything is joined.
  case noServers = "no-servers"
  /// A saved address is joined only if its node still belongs to this cluster.
  case savedPeer = "saved-peer"
  /// A seed is blocked until its program can work.
  case unfinishedStart = "unfinished-start"
  /// A seed is blocked while a dead server is listed as alive.
  case silentServer = "silent-server"
  /// A seed is blocked while one name is listed at two addresses.
  case nameConflict = "name-conflict"
  /// Dkron, Consul and Nomad are never joined to each other.
  case otherProduct = "other-product"
}
