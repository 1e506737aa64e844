package import JoinDiscovery

/// The cloud providers that this package includes.
package enum BuiltinProviders {
  /// All providers.
  package static let registry: ProviderRegistry = .init(clouds + ProviderRegistry.dnsProviders)

  /// The providers of the trait `Clouds`. Add a new one here, and its name to `Builtins` in `PeerDiscovery`.
  private static let clouds: [any DiscoveryProvider.Type] = [
    Aliyun.self,
    AWS.self,
    Azure.self,
    Consul.self,
    DigitalOcean.self,
    ExecList.self,
    FileList.self,
    GCE.self,
    HetznerCloud.self,
    HTTPList.self,
    Kubernetes.self,
    Linode.self,
    Nomad.self,
    OCI.self,
    OpenStack.self,
    Packet.self,
    Proxmox.self,
    Scaleway.self,
    SoftLayer.self,
    TencentCloud.self,
    Triton.self,
    VSphere.self,
    Vultr.self,
  ]
}
