/// An error with a key, certificate or signature.
package struct KeyError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The kind of error.
  package enum Code: Sendable, Hashable {
    /// The file does not contain the required key or certificate.
    case missing
    /// The key is encrypted, and the passphrase is missing or the encryption is not supported.
    case encrypted
    /// The passphrase is wrong.
    case wrongPassphrase
    /// The data is damaged.
    case malformed
    /// The format or algorithm is not supported, or the system's cryptographic policy forbids it.
    case unsupported
  }

  /// The kind of error.
  package let code: Code
  /// The cause of the error, without secrets.
  package let message: String
  /// The way to solve the problem.
  package let remedy: String

  /// Creates an error.
  package init(_ code: Code, _ message: String, remedy: String) {
    self.code = code
    self.message = message
    self.remedy = remedy
  }

  /// The message and the remedy.
  package var description: String { "\(message); \(remedy)" }

  static let unsupportedKey = KeyError(
    .unsupported, "this type of private key is not supported",
    remedy: "use an RSA, Ed25519 or ECDSA key; ECDSA needs the curve P-256, P-384 or P-521")
}
