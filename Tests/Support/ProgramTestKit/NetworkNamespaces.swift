import Foundation
import JoinPrimitives
import JoinTestKit
import Synchronization
import Testing

/// Simulated hosts in one network. Each host is a network namespace of this machine. The bridge that connects them has
/// its own namespace, so the network of the machine itself does not change.
///
/// The first host has the addresses 10.77.0.1 and fd77::1, the second one 10.77.0.2 and fd77::2, and so on. They can
/// reach each other and nothing else.
struct NetworkNamespaces: Sendable {
  /// A simulated host. `withProcess` and `runTool` can run programs on it.
  struct Host: Sendable {
    let name: String
    let address: IPAddress
    let addressV6: IPAddress
    /// The name for `ip netns`.
    let namespace: String

    /// Runs a program to its end. Throws `SetupError` if the program fails.
    @discardableResult
    func run(_ program: String, _ arguments: String...) async throws -> String {
      try await runTool(program, arguments, on: self)
    }

    /// Returns the lines that a shell command prints, whether it succeeds or not.
    func lines(of command: String) async throws -> [String] {
      try await withProcess("sh", ["-c", command], on: self) { try await $0.result().output }
        .split(separator: "\n").map(String.init)
    }
  }

  let hosts: [Host]
  private let bridge: String

  private static let prefix = "dkron-test-\(ProcessInfo.processInfo.processIdentifier)"
  private static let count = Atomic(0)

  subscript(_ name: String) -> Host {
    guard let host = hosts.first(where: { $0.name == name }) else { preconditionFailure("no host \(name)") }
    return host
  }

  /// Creates the hosts for as long as `body` runs. Afterwards, it kills all programs on them and removes them.
  static func with<Result: Sendable>(
    _ names: String..., body: (NetworkNamespaces) async throws -> Result
  ) async throws -> Result {
    let network = try NetworkNamespaces(names)
    let result: Swift.Result<Result, any Error>
    do {
      try await network.create()
      result = .success(try await body(network))
    } catch {
      result = .failure(error)
    }
    // The new task removes the hosts even if the current task is cancelled.
    _ = try await Task { try await runTool("sh", ["-ec", network.removal]) }.value
    return try result.get()
  }

  private init(_ names: [String]) throws {
    let prefix = "\(Self.prefix)-\(Self.count.add(1, ordering: .relaxed).newValue)"
    bridge = prefix
    hosts = try names.enumerated().map { index, name in
      guard let v4 = IPAddress("10.77.0.\(index + 1)"), let v6 = IPAddress("fd77::\(index + 1)") else {
        throw SetupError("no address is left for host \(name)")
      }
      return Host(name: name, address: v4, addressV6: v6, namespace: "\(prefix)-\(name)")
    }
  }

  private func create() async throws {
    // The background process removes the hosts if the tests are killed.
    let bridgeFile = "/run/netns/\(bridge)"
    var script = """
      ip netns add \(bridge)
      setsid sh -c 'while [ -d /proc/\(ProcessInfo.processInfo.processIdentifier) ] && [ -e \(bridgeFile) ]; do
        sleep 1
      done
      [ ! -e \(bridgeFile) ] || { \(removal); }' </dev/null >/dev/null 2>&1 &
      ip -n \(bridge) link add bridge0 type bridge mcast_snooping 0
      ip -n \(bridge) link set bridge0 up

      """
    for (index, host) in hosts.enumerated() {
      script += """
        ip netns add \(host.namespace)
        ip -n \(bridge) link add port\(index) type veth peer name eth0 netns \(host.namespace)
        ip -n \(bridge) link set port\(index) master bridge0 up
        ip -n \(host.namespace) link set lo up
        ip -n \(host.namespace) link set eth0 up
        ip -n \(host.namespace) address add \(host.address)/24 dev eth0
        ip -n \(host.namespace) address add \(host.addressV6)/64 dev eth0 nodad
        ip netns exec \(host.namespace) nft -f - <<'RULES'
        table inet test {
          chain input { type filter hook input priority 0; }
        }
        RULES

        """
    }
    try await runTool("sh", ["-ec", script])
  }

  /// A shell script that kills all programs on the hosts and removes the hosts, then the bridge.
  private var removal: String {
    (hosts.map(\.namespace) + [bridge]).map { name in
      """
      for id in $(ip netns pids \(name) 2>/dev/null); do kill -KILL $id 2>/dev/null || :; done
      ip netns delete \(name) 2>/dev/null || :
      """
    }.joined(separator: "\n")
  }
}

// MARK: - Network failures

extension NetworkNamespaces {
  /// Drops the incoming packets of a host that match one of these conditions, for example `udp dport 7946`.
  func drop(_ conditions: String..., at host: Host) async throws {
    try await host.run("nft", conditions.map { "add rule inet test input \($0) drop" }.joined(separator: "\n"))
  }

  /// Drops a random share of the packets that each of the hosts gets from the network.
  func lose(percent: Int, at hosts: [Host]) async throws {
    for host in hosts { try await drop("iifname eth0 numgen random mod 100 < \(percent)", at: host) }
  }

  /// Drops all packets between two groups of hosts.
  func partition(_ hosts: [Host], from others: [Host]) async throws {
    for (receivers, senders) in [(hosts, others), (others, hosts)] {
      let v4 = senders.map { "\($0.address)" }.joined(separator: ", ")
      let v6 = senders.map { "\($0.addressV6)" }.joined(separator: ", ")
      for host in receivers { try await drop("ip saddr { \(v4) }", "ip6 saddr { \(v6) }", at: host) }
    }
  }

  /// Ends all packet loss and partitions.
  func heal() async throws {
    for host in hosts { try await host.run("nft", "flush chain inet test input") }
  }
}

// MARK: - Requirements

extension NetworkNamespaces {
  /// Why this machine cannot create simulated hosts; nil if it can. This needs root, `ip`, `nft` and kernel support.
  static let obstacle: String? = {
    guard getuid() == 0 else { return "cannot create network namespaces; run the tests as root" }
    let name = "\(prefix)-try"
    let script = """
      ip netns add \(name)
      trap 'ip netns delete \(name)' EXIT
      ip -n \(name) link add bridge0 type bridge
      ip -n \(name) link add port0 type veth peer name eth0
      ip netns exec \(name) nft -f - <<'RULES'
      table inet test {
        chain input {
          type filter hook input priority 0;
          numgen random mod 100 < 20 drop
        }
      }
      RULES

      """
    return refusal(of: script).map { "cannot create network namespaces with a bridge and nft: \($0)" }
  }()
}

extension Trait where Self == ConditionTrait {
  /// Skips the tests on a machine that cannot create `NetworkNamespaces`, or mounts of their own.
  static var needsNetworkNamespaces: Self { .skipped(because: NetworkNamespaces.obstacle) }
}
