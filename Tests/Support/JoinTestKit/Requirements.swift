internal import FoundationEssentials
internal import Glibc
internal import NIOCore
package import Testing

/// The folders in which tests find installed programs, in the form of the variable `PATH`.
package let programFolders: String = "/usr/sbin:/usr/bin:/sbin:/bin"

/// The error of a test that cannot run under continuous integration.
private struct ForbiddenSkip: Error, CustomStringConvertible {
  let description: String
}

extension Trait where Self == ConditionTrait {
  /// Skips the tests if there is an obstacle, with it as the reason. With the variable `CI`, they fail instead.
  package static func skipped(because obstacle: String?, sourceLocation: SourceLocation = #_sourceLocation) -> Self {
    .enabled(obstacle.map(Comment.init(rawValue:)), sourceLocation: sourceLocation) {
      guard let obstacle else { return true }
      if ["", "0", "false"].contains(ProcessInfo.processInfo.environment["CI"] ?? "") { return false }
      throw ForbiddenSkip(description: "\(obstacle) (a failure, because the variable CI is set)")
    }
  }

  /// Skips the tests unless these programs are installed. Each is a path, or a name in `programFolders`.
  package static func needs(_ programs: String..., sourceLocation: SourceLocation = #_sourceLocation) -> Self {
    let missing: String? = programs.first { program in
      let paths: [String] =
        program.contains("/") ? [program] : programFolders.split(separator: ":").map { "\($0)/\(program)" }
      return !paths.contains(where: FileManager.default.isExecutableFile)
    }
    return .skipped(
      because: missing.map { "cannot find \($0); see CONTRIBUTING.md for how to install it" },
      sourceLocation: sourceLocation)
  }

  /// Skips the tests unless this machine has the address ::1, which many containers lack.
  package static var needsIPv6: Self {
    let descriptor: Int32 = socket(AF_INET6, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    defer { _ = close(descriptor) }
    let result: Int32? = try? SocketAddress(ipAddress: "::1", port: 0).withSockAddr {
      bind(descriptor, $0, socklen_t($1))
    }
    return .skipped(because: result == 0 ? nil : "cannot listen at ::1; enable IPv6")
  }
}
