/// The rules that decide about a seed. The debug log and `docs/internals/joining.md` have their raw values.
///
/// In doubt, they do what the program's own join would do: at a start, it joins what the entries find, and later nobody
/// new. There are at most twelve. A rare story that would need a further one is a limit, which the manual states.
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
  /// A seed waits until its program can work.
  case unfinishedStart = "unfinished-start"
  /// A seed waits while a dead server is listed as alive.
  case silentServer = "silent-server"
  /// A seed waits while one name is listed at two addresses.
  case nameConflict = "name-conflict"
  /// Dkron, Consul and Nomad are never joined to each other.
  case otherProduct = "other-product"
}
