import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// A Debian system in a container on a simulated host. Several containers can share a root file system, because their
/// changes go to memory.
struct DebianContainer: Sendable {
  /// The root file systems that `scripts/install all` creates.
  enum Root: String {
    /// The container image without the program.
    case image
    /// A system with systemd.
    case machine

    var path: String { BuiltTool.path("debian/\(rawValue)") }
  }

  private static let path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  /// Starts `systemd-nspawn`. The arguments are the root file system, the network namespace, and further options.
  ///
  /// systemd needs a control group of its own. A background process removes it after the simulated host. All mounts
  /// disappear with the mount namespace of the container.
  private static let startScript = """
    root=$1 namespace=$2
    shift 2
    group="$(findmnt -n -o TARGET -t cgroup2 | head -n 1)/$namespace"
    mkdir "$group"
    setsid sh -c 'while [ -e "/run/netns/$1" ] || ! find "$2" -depth -type d -delete; do sleep 1; done' \\
      sh "$namespace" "$group" </dev/null >/dev/null 2>&1 &
    echo $$ >"$group/cgroup.procs"
    mkdir -p /run/systemd
    mount -t tmpfs tmpfs /run/systemd
    mount -t tmpfs tmpfs /mnt
    mkdir /mnt/changes /mnt/work /mnt/root
    mount -t overlay overlay -o "lowerdir=$root,upperdir=/mnt/changes,workdir=/mnt/work" /mnt/root
    exec systemd-nspawn --quiet --register=no --keep-unit --directory=/mnt/root \\
      --network-namespace-path="/run/netns/$namespace" "$@"
    """

  let host: NetworkNamespaces.Host
  /// The process outside of the container. It ends with the exit code of the container's first program.
  let process: ChildProcess
  private let environment: [String: String]

  /// Starts a container on each host, one after the other, and runs `body` while all of them run. The name of a
  /// container is that of its host.
  ///
  /// - Parameters:
  ///   - options: the options of `systemd-nspawn`, and the program with its arguments.
  ///   - environment: variables for all programs in the containers.
  ///   - onStart: runs after the start of each container, before the next one starts.
  static func with<Result: Sendable>(
    _ root: Root, on hosts: ArraySlice<NetworkNamespaces.Host>, _ options: [String],
    environment: [String: String] = [:], after started: [Self] = [],
    onStart: (Self) async throws -> Void = { _ in }, _ body: ([Self]) async throws -> Result
  ) async throws -> Result {
    guard let host = hosts.first else { return try await body(started) }
    let variables = environment.map { "--setenv=\($0)=\($1)" }
    let arguments = [root.path, host.namespace, "--machine=\(host.name)"] + variables + options
    return try await withProcess(
      "unshare", ["--mount", "sh", "-ec", startScript, "sh"] + arguments,
      environment: ["SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"]
    ) { process in
      let container = Self(host: host, process: process, environment: environment.merging(["PATH": path]) { $1 })
      try await onStart(container)
      return try await with(
        root, on: hosts.dropFirst(), options, environment: environment, after: started + [container], onStart: onStart,
        body)
    }
  }

  /// Runs a program in the container to its end, and returns its output. Throws `SetupError` if the program fails.
  @discardableResult
  func run(_ arguments: [String], as user: String = "0") async throws -> String {
    // The first program of the container has the process ID 1 there.
    let script = """
      for id in $(ip netns pids \(host.namespace)); do
        if grep -qs '^NSpid:.*[[:space:]]1$' /proc/$id/status; then
          exec nsenter --target $id --all --setuid \(user) "$@"
        fi
      done
      echo 'the container does not run'
      exit 1
      """
    return try await runTool("sh", ["-c", script, "sh"] + arguments, environment: environment)
  }

  /// Runs a program as root, in the same way.
  @discardableResult
  func run(_ arguments: String...) async throws -> String { try await run(arguments) }
}

extension Trait where Self == ConditionTrait {
  /// Skips the tests unless `scripts/install all` has created the root file systems.
  static var needsDebianContainers: Self { .needs("systemd-nspawn", "\(DebianContainer.Root.machine.path)/bin/sh") }
}
