import Glibc
import Logging
import PeerDiscovery

let logger = Logger(label: "example")
do {
  let entries = Array(CommandLine.arguments.dropFirst())
  for seed in try await Discovery(logger: logger).seeds(of: entries) { print(seed.endpoint) }
} catch {
  logger.error("\(error)")
  exit(1)
}
