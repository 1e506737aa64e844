import JoinDiscovery
import Logging

#if Clouds
  import CloudHTTP
  import JoinProviders
  import LocalSystem

  /// The providers and the HTTP client that `Discovery` brings with it.
  struct Builtins: Sendable {
    static let registry: ProviderRegistry = BuiltinProviders.registry

    let http: any HTTPTransport
    private let client: CurlTransport

    init(environment: Environment, logger: Logger) {
      client = CurlTransport(environment: environment, files: LocalFileSystem())
      http = LoggingTransport(client, clock: ContinuousClock(), logger: logger)
    }

    func closeConnections() async { await client.shutdown() }
  }
#else
  import LocalSystem

  /// The providers that `Discovery` brings with it without the trait `Clouds`. There is no HTTP client then.
  struct Builtins: HTTPTransport {
    static let registry = ProviderRegistry(
      ProviderRegistry.dnsProviders,
      needingTrait: [
        "aliyun", "aws", "azure", "consul", "digitalocean", "exec", "file", "gce", "hcloud", "http", "k8s", "linode",
        "nomad", "oci", "os", "packet", "proxmox", "scaleway", "softlayer", "tencentcloud", "triton", "vsphere",
        "vultr",
      ])

    var http: any HTTPTransport { self }

    init(environment: Environment, logger: Logger) {}

    func send(_ request: CloudRequest) throws(HTTPTransportError) -> HTTPResponse {
      throw HTTPTransportError(
        .misconfigured, "cannot send a request without the trait Clouds; \(ProviderRegistry.traitRemedy)")
    }

    func closeConnections() async {}
  }
#endif
