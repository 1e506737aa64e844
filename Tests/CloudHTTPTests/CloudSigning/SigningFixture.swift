import Foundation
import JoinCryptography
import JoinPrimitives
import Testing

/// Reads the files in the folder `Fixtures`.
enum SigningFixture {
  /// Returns the content of a file.
  static func text(_ name: String) throws -> String {
    let url = try #require(Bundle.module.url(forResource: "Fixtures/\(name)", withExtension: nil))
    return try String(contentsOf: url, encoding: .utf8)
  }

  /// Reads a private key from a PEM file.
  static func key(_ name: String) throws -> PrivateKey {
    try PrivateKey(pem: Secret(try text(name)))
  }
}
