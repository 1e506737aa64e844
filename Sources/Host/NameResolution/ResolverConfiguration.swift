internal import JoinPrimitives
internal import LocalSystem

/// The name servers and search domains of this machine, as in `/etc/resolv.conf`.
///
/// Format: https://man7.org/linux/man-pages/man5/resolv.conf.5.html
struct ResolverConfiguration: Equatable {
  /// The name servers, in the order in which they are asked.
  var servers: [HostPort]
  /// The domains that short names may belong to (`search`).
  var searchDomains: [DNSName] = []
  /// A name with at least this number of dots is looked up as it is before it is looked up in the search domains.
  var ndots = 1
  /// How long to wait for the response of a server.
  var timeout = Duration.seconds(5)
  /// How often each server is asked.
  var attempts = 2

  /// Creates a configuration with one name server and without search domains.
  init(server: HostPort) {
    servers = [server]
  }

  /// Reads the text of `/etc/resolv.conf`. Ignores unknown and invalid settings, as the C library does.
  ///
  /// Without a name server, the one on this machine is used. A name server may have a port, as in `[10.0.0.2]:5353`.
  init(parsing text: String) {
    self.init(server: HostPort(.loopbackV4, port: nil))
    var found: [HostPort] = []
    for line in text.split(whereSeparator: \.isNewline) {
      let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
      switch words.first {
      case "nameserver":
        if let server = try? HostPort(parsing: words.dropFirst().first ?? ""), case .address = server.host {
          found.append(server)
        }
      case "search", "domain": searchDomains = words.dropFirst().compactMap { DNSName($0) }
      case "options": for option in words.dropFirst() { apply(option) }
      default: break
      }
    }
    if !found.isEmpty { servers = Array(found.prefix(3)) }
  }

  private mutating func apply(_ option: String) {
    let parts = option.split(separator: ":")
    guard parts.count == 2, let value = Int(parts[1]), value >= 0 else { return }
    switch parts[0] {
    case "ndots": ndots = min(value, 15)
    case "timeout": timeout = .seconds(min(max(value, 1), 30))
    case "attempts": attempts = min(max(value, 1), 5)
    default: break
    }
  }

  /// Returns the complete names that a name may mean, in the order in which they are looked up.
  func candidates(for name: DNSName) -> [DNSName] {
    if name.isAbsolute { return [name] }
    let inDomains = searchDomains.map { DNSName(labels: name.labels + $0.labels) }
    return name.labels.count > ndots ? [name] + inDomains : inDomains + [name]
  }
}
