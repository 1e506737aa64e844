extension ProviderRegistry {
  /// The built-in providers that need nothing but name servers, and so are also there without the trait `Clouds`.
  package static let dnsProviders: [any DiscoveryProvider.Type] = [DNS.self, MulticastDNS.self, SRV.self]
}
