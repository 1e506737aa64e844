internal import JoinPrimitives
internal import LocalSystem

/// The names of this machine, in lowercase. Name servers are not asked, because anyone can let a name of their own
/// point to this machine.
enum MachineNames {
  /// Reads the current names. Blocks the thread.
  static func read() -> Set<String> {
    let files = TimedFileSystem()
    func text(_ path: String) -> String {
      String(decoding: (try? files.read(path, limit: 1 << 20)) ?? [], as: UTF8.self)
    }
    return names(
      hostName: Environment.process.hostName, addresses: NetworkInterface.all().flatMap(\.assignedAddresses).map(\.ip),
      hostsFile: text("/etc/hosts"), resolverFile: text("/etc/resolv.conf"))
  }

  /// Returns the host name, also without its domain and in each search domain, and the names that `/etc/hosts` gives
  /// to this machine's addresses.
  static func names(hostName: String, addresses: [IPAddress], hostsFile: String, resolverFile: String) -> Set<String> {
    let shortName = String(hostName.prefix { $0 != "." })
    let domains = lines(of: resolverFile).filter { $0[0] == "search" || $0[0] == "domain" }.flatMap { $0.dropFirst() }
    let hosts = lines(of: hostsFile).filter { words in
      IPAddress(words[0]).map { $0.isLoopback || addresses.contains($0) } ?? false
    }
    let names =
      [hostName, shortName] + (domains + ["local"]).map { "\(shortName).\($0)" } + hosts.flatMap { $0.dropFirst() }
    return Set(names.map { String($0.lowercased().trimming { $0 == "." }) })
  }

  /// Returns the words of each line that has any, without comments.
  private static func lines(of text: String) -> [[String]] {
    text.split(whereSeparator: \.isNewline)
      .map { $0.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map(String.init) }.filter { !$0.isEmpty }
  }
}
