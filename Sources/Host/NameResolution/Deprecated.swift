// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

package import LocalSystem

extension SystemResolver {
  @available(*, deprecated, message: "use Discovery from PeerDiscovery, which resolves names")
  @_disfavoredOverload
  public convenience init(clock: any Clock<Duration> = ContinuousClock()) {
    self.init(
      clock: clock, threads: Self.threadCount, dns: DNSStubResolver(files: DetachedFileSystem.local, isFallback: true),
      lookup: Self.getAddresses)
  }
}

extension SystemResolver: DNSClientSource {
  package var dnsClient: any DNSClient { DNSStubResolver(files: DetachedFileSystem.local) }
}
