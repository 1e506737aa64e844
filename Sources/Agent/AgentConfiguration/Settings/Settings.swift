package import JoinPrimitives

/// The settings that have an effect in this program. Those that Dkron 4 also has keep its names and, except for
/// `bind-addr`, its defaults.
///
/// To add a setting, declare a constant here and add it to `sections`.
package enum Settings {
  private static let sections: [(section: any HelpSection.Type, settings: [AnySetting])] = [
    (
      JoinSection.self,
      untyped(
        retryJoin, joinOnce, retryInterval, retryMax, retryDeadline, retryExhausted, rejoinInterval, joinPort,
        followWithoutEvidence)
    ),
    (
      NodeSection.self,
      untyped(
        nodeName, tags, bindAddress, advertiseAddress, httpAddress, httpAllow, profile, leaveTimeout, notifyReady)
    ),
    (
      MembershipSection.self,
      untyped(
        membership, sidecarAddress, sidecarKeyRingFile, sidecarDkronConfig, sidecarRemoveDeadServers,
        sidecarReplayEvents, serfRPCAddress, serfRPCAuth, encrypt, clusterLabel, serfReconnectTimeout)
    ),
    (OutputSection.self, untyped(logLevel, logFormat, dataDirectory, enablePrometheus)),
  ]

  private static func untyped<each Value>(_ settings: repeat Setting<each Value>) -> [AnySetting] {
    var list: [AnySetting] = []
    for setting in repeat each settings { list.append(setting.untyped) }
    return list
  }

  /// All settings, in the order of the help and of `--print-config`.
  package static let all: [AnySetting] = sections.flatMap(\.settings)

  /// Returns the settings in a section of the help.
  package static func all(in section: any HelpSection.Type) -> [AnySetting] {
    sections.first { $0.section == section }?.settings ?? []
  }

  // MARK: - Joining

  /// The entries that the agent looks up to find other members.
  package static let retryJoin = Setting.entries(
    "retry-join",
    "Where to find other members: an address, a DNS name, or a cloud query such as "
      + "'provider=aws tag_key=dkron tag_value=server'."
  ).reloadable

  /// The entries that the agent looks up only once.
  package static let joinOnce = Setting.entries(
    "join", "Like --retry-join, but tried only once. Has no effect with --retry-join."
  ).formerNames("start-join").reloadable

  /// The maximum wait between two attempts. Less than 100 ms counts as 100 ms.
  package static let retryInterval = Setting.duration(
    "retry-interval",
    "The longest wait between two attempts to join. The first waits are shorter, except with --retry-max.",
    default: .seconds(30), atLeast: .milliseconds(100)
  ).reloadable

  /// The number of attempts that may fail before the first join; 0 for no limit.
  package static let retryMax = Setting.integer(
    "retry-max",
    "How many attempts to join may fail before --retry-exhausted applies; 0 means no limit.", in: 0...Int.max,
    default: 0
  ).reloadable

  /// The time that may pass before the first join; zero for no limit.
  package static let retryDeadline = Setting.duration(
    "retry-deadline", "How long attempts to join may fail before --retry-exhausted applies; 0s means no limit.",
    default: .zero
  ).reloadable

  /// The reaction after the last allowed attempt.
  package static let retryExhausted = Setting.choice(
    "retry-exhausted",
    "What to do after the last allowed attempt: exit with code 1; continue at ten times the interval; or run "
      + "standalone until a reload or '\(ProgramName.current) join'.", default: RetryExhausted.exit
  ).reloadable

  /// The time between two rejoin checks; zero for none.
  package static let rejoinInterval = Setting.duration(
    "rejoin-interval",
    "How often a node that has joined looks up its entries again to find missing members. With 0s, it does so only "
      + "after it has lost all other members.",
    default: .seconds(900), atLeast: .seconds(1), allowsZero: true
  ).reloadable

  /// The port for entries without one; nil for the port of this node.
  package static let joinPort = Setting.port(
    "join-port", "The port for entries without one. Default: the port of --bind-addr, or of --sidecar-addr.")

  /// Whether this node follows new servers although its lost servers may still run.
  package static let followWithoutEvidence: Setting<Bool> = Setting.boolean(
    "follow-without-evidence",
    "After losing all servers, join servers with other names even if nothing shows that the old ones have stopped. "
      + "If they were only cut off, the two clusters merge."
  ).usedOnly(by: .gossip, .sidecar).reloadable

  // MARK: - This node

  /// The name of this node, which must be unique in the cluster.
  package static let nodeName = Setting.nodeName(
    "node-name", "The name of this node, which must be unique in the cluster. Default: the host name."
  ).formerNames("node").usedOnly(by: .gossip, .stub)

  /// The tags that other members see.
  package static let tags = Setting.tags(
    "tags", "The tags that other members see."
  ).flag("tag").alias("tag").usedOnly(by: .gossip, .serf, .stub).reloadable

  /// The address at which this node listens for other members: `host`, `host:port`, `:port` or a template. If it is
  /// nil, the agent chooses one.
  package static let bindAddress = Setting.address(
    "bind-addr",
    "The address for gossip. Default: the address of this machine that reaches the other members, with port 8946.",
    check: ValueValidator.checkBindAddress
  ).formerNames("bind", "bind-address").usedOnly(by: .gossip, .sidecar, .stub)

  /// The address at which other members reach this node; nil for an address at which it listens.
  package static let advertiseAddress = Setting.address(
    "advertise-addr", "The address at which other members reach this node, if it is not --bind-addr.",
    check: ValueValidator.checkAdvertisedAddress
  ).formerNames("advertise", "advertise-address").usedOnly(by: .gossip, .stub)

  /// The address of the HTTP server, in the same form as `bindAddress`. Port 0 is any free port. Nil means no server.
  package static let httpAddress = Setting.address(
    "http-addr",
    "The address for the status page, health checks and metrics over HTTP, or off. A sidecar's default port is 8947.",
    default: ":\(MembershipChoice.default.httpPort)", check: ValueValidator.checkListenAddress
  ).formerNames("http-address")

  /// The networks that may read the members over HTTP, in addition to this machine.
  package static let httpAllow = Setting.subnets(
    "http-allow",
    "The networks, such as 10.0.0.0/8, that may see the status page and the members over HTTP. This machine always "
      + "may.")

  /// The timeouts for gossip and dials.
  package static let profile = Setting.choice(
    "profile", "The timeouts for one network (lan), for slow or distant networks (wan), or for one machine (local).",
    default: TimingProfile.lan)

  /// The time that leaving the cluster may take.
  package static let leaveTimeout = Setting.duration(
    "leave-timeout", "How long the agent may take to leave the cluster when it stops.", default: .seconds(12))

  /// The moment when the agent tells systemd that it has started.
  package static let notifyReady = Setting.choice(
    "notify-ready",
    "When systemd regards the agent as started: at once (started), or once it has joined or is alone (joined).",
    default: NotifyReady.started)

  // MARK: - Membership

  /// The program that takes part in gossip.
  package static let membership = Setting.choice(
    "membership",
    "Who takes part in gossip: this node (gossip), a Serf agent (serf), a running Dkron, Consul, Nomad or Alertmanager "
      + "(sidecar), or nobody (stub). Use the stub to test your entries without joining a cluster. It counts each "
      + "seed with an open TCP port as a member, and opens the port of --bind-addr itself.",
    default: MembershipChoice.default)

  /// The gossip address of a sidecar's program, in the same form as `bindAddress`.
  package static let sidecarAddress: Setting<String?> = Setting.address(
    "sidecar-addr",
    "For --membership sidecar, the gossip address of Dkron or the other service, or only its port, such as :8301. "
      + "Default: --bind-addr, or the address of this machine at which port 8946 is open.",
    check: ValueValidator.checkBindAddress
  ).usedOnly(by: .sidecar)

  /// The file in which a sidecar's program stores its keys.
  package static let sidecarKeyRingFile: Setting<String?> = Setting.file(
    "sidecar-keyring-file",
    "The file in which Dkron or the other service stores its gossip keys. While it exists, it replaces --encrypt."
  ).usedOnly(by: .sidecar)

  /// The configuration file of the Dkron beside a sidecar.
  package static let sidecarDkronConfig: Setting<String?> = Setting.file(
    "sidecar-dkron-config",
    "Dkron's own configuration file. Its encrypt and bind-addr are the defaults of --encrypt and --sidecar-addr. "
      + "The sidecar reads them again when Dkron refuses the key or is gone from its address."
  ).usedOnly(by: .sidecar)

  /// The time after which a sidecar marks a failed Dkron server as left; zero for never.
  package static let sidecarRemoveDeadServers: Setting<Duration> = Setting.duration(
    "sidecar-remove-dead-servers",
    "How long a Dkron server must be dead before the sidecar removes its vote; 0s means never. The vote is removed "
      + "only if a server with a new name has replaced it, and the entries no longer find the dead one.",
    default: .seconds(30), atLeast: .seconds(1), allowsZero: true
  ).usedOnly(by: .sidecar)

  /// Whether a sidecar's program may handle events that are older than its join.
  package static let sidecarReplayEvents: Setting<Bool> = Setting.boolean(
    "sidecar-replay-events",
    "Let Serf's handlers and Consul's watches run for events from before the join. Otherwise, if the cluster has such "
      + "events, the sidecar needs Serf's RPC port or Consul's HTTP API."
  ).usedOnly(by: .sidecar)

  /// The RPC address of the Serf agent. It always has a port.
  package static let serfRPCAddress = Setting.endpoint(
    "serf-rpc-addr", "The RPC address of the Serf agent, for --membership serf or for a sidecar beside it.",
    default: HostPort(.loopbackV4, port: 7373)
  ).usedOnly(by: .serf, .sidecar)

  /// The RPC key of the Serf agent, or a reference to it. `resolved(environment:files:)` returns the key itself.
  package static let serfRPCAuth = Setting.secret(
    "serf-rpc-auth", "The RPC key of the Serf agent, or a reference to it: @env:NAME or @file:/path."
  ).usedOnly(by: .serf, .sidecar)

  /// The gossip keys in base64, with commas between them. The first one encrypts.
  package static let encrypt = Setting.gossipKeys(
    "encrypt",
    "The gossip key, which all members share, or a reference to it: @env:NAME or @file:/path. "
      + "'\(ProgramName.current) keygen' creates a key. During a key change, write several with commas between them; "
      + "the first one encrypts."
  ).formerNames("encrypt-key", "encryption", "encryption-key", "encrypt-file", "gossip-key").usedOnly(
    by: .gossip, .sidecar)

  /// The label that all members of the cluster share, at most 255 bytes.
  package static let clusterLabel = Setting.optionalString(
    "cluster-label", "A name that separates clusters in one network. Dkron and Serf do not support it.",
    check: ValueValidator.checkClusterLabel
  ).usedOnly(by: .gossip, .sidecar)

  /// The time after which a failed member is removed.
  package static let serfReconnectTimeout = Setting.duration(
    "serf-reconnect-timeout", "How long to try to reach a failed member before it is removed.",
    default: .seconds(24 * 3600)
  ).usedOnly(by: .gossip)

  // MARK: - Logs, files and metrics

  /// The minimum severity of log lines.
  package static let logLevel = Setting.choice(
    "log-level", "The minimum severity of log lines.", default: LogLevel.info, aliases: ["warning": .warn]
  ).formerNames("debug").reloadable

  /// The format of log lines.
  package static let logFormat = Setting.choice(
    "log-format", "The format of log lines. With json, each line is a JSON object.", default: LogFormat.text)

  /// The directory for the agent's files.
  package static let dataDirectory = Setting.dataDirectory(
    "data-dir", "The directory for gossip keys, known members and the agent's socket. Each agent needs its own.",
    default: "\(ProgramName.current).data")

  /// Whether the HTTP server serves `/metrics`.
  package static let enablePrometheus = Setting.boolean(
    "enable-prometheus", "Serve metrics for Prometheus at /metrics of --http-addr.")
}
