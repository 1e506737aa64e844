package import JoinPrimitives

/// The name servers and search domains of this machine, as in `/etc/resolv.conf`.
///
/// Format: https://man7.org/linux/man-pages/man5/resolv.conf.5.html
package struct ResolverConfiguration: Sendable, Equatable {
  /// Where the name servers come from.
  package enum Origin: Sendable {
    /// The file names them.
    case file
    /// The file names none, so the one on this machine is asked.
    case fallback
    /// An entry names one with `resolver=`.
    case entry
  }

  package static let path: String = "/etc/resolv.conf"

  package var origin: Origin = .entry
  /// Whether this process runs in a pod of Kubernetes, which normally writes the file.
  var isInPod: Bool = false
  /// The name servers, in the order in which they are asked.
  package var servers: [HostPort]
  /// The domains that short names may belong to (`search`).
  var searchDomains: [DNSName] = []
  /// A name with at least this number of dots is looked up as it is before it is looked up in the search domains.
  var ndots = 1
  /// How long to wait for the response of a server.
  package var timeout = Duration.seconds(5)
  /// How often each server is asked.
  package var attempts = 2

  /// Creates a configuration with one name server and without search domains.
  package init(server: HostPort) {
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
    origin = found.isEmpty ? .fallback : .file
    if !found.isEmpty { servers = Array(found.prefix(3)) }
  }

  /// Reads the configuration of this machine. Blocks the calling thread.
  package init(readingFrom files: any FileSystem, environment: Environment) throws(FileError) {
    var bytes: [UInt8] = []
    do {
      bytes = try files.read(Self.path, limit: 1 << 20)
    } catch {
      guard error.reason == .notFound else { throw error }
    }
    self.init(parsing: String(decoding: bytes, as: UTF8.self))
    isInPod = environment["KUBERNETES_SERVICE_HOST"] != nil
  }

  /// The servers for a message, for example `the name servers 10.0.0.2 and 10.0.0.3`.
  var namedServers: String {
    "the name server\(servers.count == 1 ? "" : "s") \(servers.map(\.description).joined(separator: " and "))"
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
