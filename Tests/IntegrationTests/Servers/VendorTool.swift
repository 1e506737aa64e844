import JoinTestKit
import Testing

@testable import ProgramTestKit

/// The program `consul` or `nomad` on a simulated host, as the reference for lookups.
struct VendorTool: Sendable {
  let path: String
  let program: Program
  let host: NetworkNamespaces.Host

  /// Runs the tool in the folder of the program.
  func result(_ arguments: [String], _ variables: [String: String] = [:]) async throws -> ProcessResult {
    try await Program(folder: program.folder, otherBinary: path)
      .run(arguments, on: host, variables: variables.merging(["CHECKPOINT_DISABLE": "1"]) { $1 })
  }

  /// Runs the tool, which must succeed, and returns its output. `command` has spaces between its arguments.
  @discardableResult
  func run(_ command: String, _ variables: [String: String] = [:]) async throws -> String {
    let result = try await result(command.split(separator: " ").map(String.init), variables)
    try #require(result.status == .code(0), "\(command): \(result.output)\(result.errors)")
    return result.output
  }

  /// Checks that with these variables, the tool's `command` and the lookup of an entry both succeed, or both fail.
  /// `remedy` is a part of the lookup's error; nil if they must succeed. Returns the addresses.
  @discardableResult
  func expectSame(
    _ command: [String], as entry: String, _ variables: [String: String], remedy: String?
  ) async throws -> [String] {
    let reference = try await result(command, variables)
    let lookup = try await program.run(["discover", entry], on: host, variables: variables)
    #expect((reference.status == .code(0)) == (remedy == nil), "\(variables): \(reference.errors)")
    #expect((lookup.status == .code(0)) == (remedy == nil), "\(variables): \(lookup.errors)")
    if let remedy { #expect(lookup.errors.contains(remedy), "\(variables): \(lookup.errors)") }
    return lookup.output.split(separator: "\n").map(String.init).sorted()
  }

  /// Returns changes to the variables of a working mutual TLS connection, each with the remedy if it breaks that.
  /// `prefix` begins the names of the variables. The folder `issuers` contains the root certificate.
  static func tlsChanges(_ prefix: String, skipping check: [String: String]) -> [([String: String], String?)] {
    [
      ([:], nil), (["\(prefix)_CACERT": "", "\(prefix)_CAPATH": "issuers"], nil),
      (check.merging(["\(prefix)_CACERT": "", "\(prefix)_TLS_SERVER_NAME": ""]) { $1 }, nil),
      (["\(prefix)_CACERT": ""], "set cacert="), (["\(prefix)_TLS_SERVER_NAME": ""], "set tls_server_name="),
      (["\(prefix)_CLIENT_CERT": "", "\(prefix)_CLIENT_KEY": ""], "add cert= and key="),
      (["\(prefix)_CLIENT_KEY": ""], "set \(prefix)_CLIENT_KEY"),
    ]
  }
}
