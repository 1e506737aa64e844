import Logging
import PeerDiscovery
import PeerGossip

// Uses the sidecar's public declarations without a program beside it.
var configuration = SidecarDriver.Configuration(
  address: "127.0.0.1:1", encryptionKey: nil, keyRingFile: nil, clusterLabel: "blue", profile: .lan)
configuration.profile = .local
let sidecar = try SidecarDriver(configuration: configuration, logger: Logger(label: "sidecar"))
try sidecar.setTags([:])
sidecar.leave()
do {
  try sidecar.forceLeave("other", prune: false)
} catch let error as MembershipError {
  print(error.code == .rejected, await sidecar.localMember == nil, try await sidecar.members().count)
}
