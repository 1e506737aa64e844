@testable import LocalSystem

extension SystemResolver {
  /// Creates a resolver with another lookup function than `getaddrinfo`.
  convenience init(clock: any Clock<Duration>, threads: Int, dns: DNSStubResolver? = nil, lookup: @escaping Lookup) {
    self.init(clock: clock, dns: dns, threads: SystemResolver.makeThreads(count: threads, lookup: lookup))
  }
}
