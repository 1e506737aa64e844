import Foundation
import JoinTestKit

/// How a program ended, and everything that it wrote.
typealias ProcessResult = (status: JoinTestKit.ExitStatus, output: String, errors: String)

/// Something that a test needs is missing or cannot be set up.
struct SetupError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

/// Runs a program for as long as `body` runs, on another host if one is given. The program sees only the variables in
/// `environment` and the usual `PATH`.
func withProcess<Result: Sendable>(
  _ program: String, _ arguments: [String], on host: NetworkNamespaces.Host? = nil,
  environment: [String: String] = [:], _ body: (ChildProcess) async throws -> Result
) async throws -> Result {
  let command = (host.map { ["ip", "netns", "exec", $0.namespace] } ?? []) + [program] + arguments
  var defaults = ["PATH": programFolders]
  // A program with the address sanitizer needs the same options as the tests.
  defaults["ASAN_OPTIONS"] = ProcessInfo.processInfo.environment["ASAN_OPTIONS"]
  return try await withChildProcess(
    command[0], arguments: Array(command.dropFirst()), environment: defaults.merging(environment) { $1 }, body)
}

/// Runs a program to its end and returns its output. Throws `SetupError` if the program fails.
@discardableResult
func runTool(
  _ program: String, _ arguments: [String], on host: NetworkNamespaces.Host? = nil, environment: [String: String] = [:],
  within limit: Duration = .seconds(60)
) async throws -> String {
  let result = try await withProcess(program, arguments, on: host, environment: environment) {
    try await $0.result(within: limit)
  }
  guard result.status == .code(0) else {
    throw SetupError("\(program) \(arguments.joined(separator: " ")) failed: \(result.output)\(result.errors)")
  }
  return result.output
}

extension ChildProcess {
  /// Waits for the end of the process.
  func result(within limit: Duration = .seconds(60)) async throws -> ProcessResult {
    (try await waitForExit(within: limit), output, errors)
  }
}

/// The programs for the tests that `scripts/install` puts into the folder `.build-tools`.
enum BuiltTool {
  /// The folder of the repository.
  static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent().deletingLastPathComponent()

  /// Returns the path of a program, which may not be installed.
  static func path(_ name: String) -> String { root.appending(path: ".build-tools/\(name)").path }

  /// Returns the path of a file in `Tests/Simulators`.
  static func source(_ name: String) -> String { root.appending(path: "Tests/Simulators/\(name)").path }
}

/// Runs a shell script, and returns its errors if this machine lacks a tool or a permission for it.
func refusal(of script: String) -> String? {
  let process = Process()
  process.executableURL = URL(filePath: "/bin/sh")
  process.arguments = ["-ec", script]
  process.environment = ["PATH": programFolders]
  let errors = Pipe()
  process.standardError = errors
  process.standardInput = FileHandle.nullDevice
  do { try process.run() } catch { return "\(error)" }
  let message = String(decoding: errors.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
  process.waitUntilExit()
  // Any other error is a mistake in the script. The tests then run and fail.
  let causes = ["not permitted", "Permission denied", "not supported", "not implemented", "not found", "No such file"]
  guard process.terminationStatus != 0, causes.contains(where: message.contains) else { return nil }
  return message
}
