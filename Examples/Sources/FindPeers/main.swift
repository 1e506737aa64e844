import Logging
import PeerDiscovery

let discovery = Discovery(logger: Logger(label: "example"))
for seed in try await discovery.seeds(of: "10.0.0.5:8946", "provider=aws tag_key=dkron tag_value=server") {
  print(seed.endpoint)
}
