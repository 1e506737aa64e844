/// The format in which `dkron discover` prints addresses.
enum DiscoverFormat: String, Sendable, CaseIterable {
  /// One address per line, with its port if it is known.
  case text
  /// One JSON object with the addresses and the result of each entry.
  case json
  /// The targets for `file_sd_configs` of Prometheus.
  case fileSD = "file_sd"
  /// One IP address per line without its port, for `exec=` in Nomad and other programs that use go-netaddrs
  /// (https://github.com/hashicorp/go-netaddrs).
  case ip
}
