/// A kind of network interface that software creates, as its name shows.
package enum VirtualInterface: Sendable {
  /// The network of containers or virtual machines on one machine. Many machines have the same address there.
  case local
  /// A tunnel or overlay network, which only some other machines reach.
  case tunnel

  private static let localPrefixes: [String] = [
    "antrea", "br-", "cali", "cbr", "cilium", "cni", "docker", "dummy", "flannel", "incusbr", "kube", "lxc", "lxdbr",
    "nerdctl", "nodelocaldns", "nomad", "ovn", "podman", "tunl", "vboxnet", "veth", "virbr", "vmnet", "vnet",
    "vxlan.calico", "weave",
  ]
  private static let tunnelPrefixes: [String] = [
    "genev", "nebula", "ovs", "tailscale", "tap", "tun", "vxlan", "wg", "zt",
  ]

  /// Returns the kind of the interface with this name; nil if the name is that of an ordinary one.
  package init?(name: String) {
    if Self.localPrefixes.contains(where: name.hasPrefix) {
      self = .local
    } else if Self.tunnelPrefixes.contains(where: name.hasPrefix) {
      self = .tunnel
    } else {
      return nil
    }
  }
}
