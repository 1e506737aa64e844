/// The settings of Dkron's scheduler and of Dkron Pro. They have no effect here, but any value is accepted, so that
/// existing configurations load.
package enum SchedulerSettings {
  /// Settings whose flag needs no value.
  private static let booleans: Set<String> = [
    "auto-tls", "bootstrap", "client-cert-auth", "devmode", "dev-mode", "disable-http-tls", "disable-name-resolution",
    "disable-usage-stats", "fast", "kubernetes", "rejoin-after-leave", "server", "ui",
  ]

  /// Settings whose flag needs a value.
  package static let nonBooleans: Set<String> = [
    "advertise-rpc-port", "agent-run-max-retries", "agent-run-retry-initial-interval", "agent-run-retry-max-interval",
    "bootstrap-expect", "cert-file", "client-crl-file", "cronitor-endpoint", "datacenter", "dog-statsd-addr",
    "dog-statsd-tags", "federation-mode", "key-file", "mail-from", "mail-host", "mail-password", "mail-payload",
    "mail-port", "mail-subject-prefix", "mail-username", "otel-endpoint", "password", "pre-webhook-endpoint",
    "pre-webhook-headers", "pre-webhook-payload", "raft-duration", "raft-multiplier", "reconcile-interval",
    "reconcileinterval", "region", "rpc-port", "statsd-addr", "trusted-ca-file", "username", "webhook-endpoint",
    "webhook-headers", "webhook-notify-on", "webhook-payload", "webhook-url",
    // Only in early versions of Dkron:
    "backend", "backend-machine", "backend-password", "backend-username", "discover", "etcd-config-file-path",
    "interface", "keyring-file", "keyspace", "pre-webhook-url", "reconnect-interval", "reconnect-timeout",
    "snapshot-path", "tombstone-timeout", "ui-dir", "webhook-header",
  ]

  /// All of these settings.
  package static let all = booleans.union(nonBooleans)

  /// The setting that makes a Dkron node a server. It is the only one whose value is read.
  package static let server = "server"

  /// Settings whose value is a secret.
  static let secrets = ["backend-password", "mail-password", "password", "pre-webhook-headers", "webhook-headers"]

  /// Returns the setting with this name in any spelling, for example `mail-port` for `MAIL_PORT`.
  static func named(_ name: String) -> String? { byName[Settings.canonical(name)] }

  private static let byName = Dictionary(all.map { (Settings.canonical($0), $0) }) { min($0, $1) }
}
