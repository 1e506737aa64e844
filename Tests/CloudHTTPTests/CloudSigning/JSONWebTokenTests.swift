import CloudHTTP
import Foundation
import JoinCryptography
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("JSON web tokens")
struct JSONWebTokenTests {
  @Test("A token equals the one that another implementation created from the same claims")
  func example() throws {
    let token = try JSONWebToken.sign(
      [
        ("iss", .string("dk@example-project.iam.gserviceaccount.com")),
        ("scope", .string("https://www.googleapis.com/auth/compute.readonly")),
        ("aud", .string("https://oauth2.googleapis.com/token")), ("exp", 1_795_521_590),
        ("iat", 1_795_517_990),
      ], header: [("kid", .string("0123456789abcdef0123456789abcdef01234567"))], by: .rs256,
      with: SigningFixture.key("jwt-key.pem"))
    #expect(token.reveal() + "\n" == (try SigningFixture.text("jwt.txt")))
    #expect("\(token)" == "<secret>")
  }

  private struct Claims: Decodable, Equatable {
    let sub: String
    let aud: [String]
  }

  /// Decodes a part of a token: 0 is the header, 1 the claims, and 2 the signature.
  private func part(_ index: Int, of token: String) throws -> Data {
    var text = String(token.split(separator: ".")[index])
      .replacing("-", with: "+").replacing("_", with: "/")
    while text.utf8.count % 4 != 0 { text += "=" }
    return try #require(Data(base64Encoded: text))
  }

  @Test("Claims can contain any character")
  func specialCharacters() throws {
    let text = "a\"b\\c\nd\u{1}é😀/"
    let token = try JSONWebToken.sign(
      [("sub", .string(text)), ("aud", [.string(text), ""])], by: .ps256, with: SigningFixture.key("jwt-key.pem"))
    #expect(
      try JSONDecoder().decode(Claims.self, from: part(1, of: token.reveal())) == Claims(sub: text, aud: [text, ""]))
    #expect(String(decoding: try part(0, of: token.reveal()), as: UTF8.self) == #"{"alg":"PS256","typ":"JWT"}"#)
  }

  @Test("An RSA-PSS signature is valid only for its own token")
  func rsaPSS() throws {
    let token = try JSONWebToken.sign(
      [("sub", .string("a"))], by: .ps256, with: SigningFixture.key("jwt-key.pem")
    ).reveal()
    let signature = Array(try part(2, of: token))
    let signedPart = Array(token.utf8.prefix(upTo: try #require(token.lastIndex(of: "."))))
    let key = try SigningFixture.text("jwt-key.pem")
    for (message, isValid) in [(signedPart, true), (signedPart + [0], false)] {
      #expect(
        SignatureVerifier.accepts(signature, of: message, digest: .sha256, isPSS: true, privateKeyPEM: key) == isValid)
    }
  }

  @Test("An Ed25519 key cannot create an RS256 signature")
  func unsupportedKey() throws {
    let key = try SigningFixture.key("ed25519-key.pem")
    #expect(throws: KeyError.self) { try JSONWebToken.sign([], by: .rs256, with: key) }
  }

  @Test("The expiry date of a token can be read")
  func expiryDate() throws {
    #expect(
      JSONWebToken.expiryDate(of: Secret(try SigningFixture.text("jwt.txt")))
        == Date(timeIntervalSince1970: 1_795_521_590))
    for text in ["", "a.b.c", "e30.e30.", "e30"] { #expect(JSONWebToken.expiryDate(of: Secret(text)) == nil) }
  }
}
