import AgentAPI
import ArgumentParser
import DkronAgent
import JoinCryptography
import JoinDiscovery

struct Keygen: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keygen", abstract: "Print a new gossip key for --encrypt, in base64.")

  @Option(help: "The length of the key in bytes: 16, 24 or 32.") var bytes = "32"

  func run() throws {
    guard let count = Int(bytes), [16, 24, 32].contains(count) else {
      throw CommandFailure(
        .configuration,
        "--bytes: a gossip key has 16, 24 or 32 bytes, not '\(UntrustedText.excerpt(bytes, limit: 40))'; use --bytes 32"
      )
    }
    do {
      StandardOutput.write(Base64.encode(try SecureRandom.bytes(count)) + "\n")
    } catch {
      throw CommandFailure(.software, "\(error)")
    }
  }
}
