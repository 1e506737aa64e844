import ArgumentParser
import DkronAgent
import Glibc
import JoinCryptography
import JoinDiscovery

struct Keygen: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keygen", abstract: "Print a new gossip key for --encrypt, in base64.",
    discussion: "If the output goes to a file that all users can read, only its owner can read it afterwards.")

  @Option(help: "The length of the key in bytes: 16, 24 or 32.") var bytes = "32"

  func run() throws {
    guard let count = Int(bytes), [16, 24, 32].contains(count) else {
      throw CommandFailure(
        .configuration,
        "--bytes: a gossip key has 16, 24 or 32 bytes, not '\(UntrustedText.excerpt(bytes, limit: 40))'; use --bytes 32"
      )
    }
    try Self.protectOutput()
    do {
      StandardOutput.write(Base64.encode(try SecureRandom.bytes(count)) + "\n")
    } catch {
      throw CommandFailure(.software, "\(error)")
    }
  }

  /// Closes a file that the shell has created to other users. A file that only a group can read is meant that way.
  private static func protectOutput() throws(CommandFailure) {
    var status = stat()
    let isFile = fstat(STDOUT_FILENO, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    guard isFile, status.st_mode & S_IROTH != 0, fchmod(STDOUT_FILENO, status.st_mode & S_IRWXU) != 0 else { return }
    throw CommandFailure(
      .unavailable, "cannot write the key: all users can read the file, and its mode cannot be changed",
      remedy: "write it to a file of your own")
  }
}
