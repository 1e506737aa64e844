public import JoinDiscovery

/// The cloud providers that this package includes.
@_documentation(visibility: internal)
public enum BuiltinProviders {
  /// All providers. Add a new one here.
  public static let registry = ProviderRegistry([
    Aliyun.self,
    AWS.self,
    Azure.self,
    Consul.self,
    DigitalOcean.self,
    DNS.self,
    ExecList.self,
    FileList.self,
    GCE.self,
    HetznerCloud.self,
    HTTPList.self,
    Kubernetes.self,
    Linode.self,
    MulticastDNS.self,
    Nomad.self,
    OCI.self,
    OpenStack.self,
    Packet.self,
    Proxmox.self,
    Scaleway.self,
    SoftLayer.self,
    SRV.self,
    TencentCloud.self,
    Triton.self,
    VSphere.self,
    Vultr.self,
  ])
}
