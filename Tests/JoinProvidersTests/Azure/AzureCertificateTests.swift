import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite("Azure certificates")
struct AzureCertificateTests {
  private static let audience = "https://login.microsoftonline.com/t-1/oauth2/v2.0/token"

  /// Returns the header, claims and signature of an assertion, still encoded.
  private func assertionParts(sendsChain: Bool) throws -> [String] {
    let pem = try Fixture.text("azure/certificate.pem")
    let token = try AzureCertificate(Array(pem.utf8), passphrase: nil).assertion(
      clientID: "c-1", audience: Self.audience, at: Date(timeIntervalSince1970: 1_795_428_000), nonce: "n-1",
      sendsChain: sendsChain)
    return token.reveal().split(separator: ".").map(String.init)
  }

  /// Decodes a part of an assertion, which is URL-safe Base64 without padding.
  private func decode(_ part: String) throws -> [UInt8] {
    let base64 = part.replacing("-", with: "+").replacing("_", with: "/")
    return try #require(Base64.decode(base64 + String(repeating: "=", count: (4 - base64.count % 4) % 4)))
  }

  @Test("An assertion names the certificate, is valid for ten minutes, and is signed with the private key")
  func assertion() throws {
    let parts = try assertionParts(sendsChain: false)
    let pem = try Fixture.text("azure/certificate.pem")
    // The file contains the certificate of the issuer first, then that of the application.
    let certificate = try #require(try Certificate.all(in: pem).last)
    let thumbprint = Base64.encode(Digest.sha256(certificate.der))
    let header = String(decoding: try decode(parts[0]), as: UTF8.self)
    #expect(header == #"{"alg":"PS256","typ":"JWT","x5t#S256":"\#(thumbprint)"}"#)
    let claims = String(decoding: try decode(parts[1]), as: UTF8.self)
    #expect(
      claims
        == #"{"aud":"\#(Self.audience)","iss":"c-1","sub":"c-1","jti":"n-1","nbf":1795428000,"exp":1795428600}"#)
    let signature = try decode(parts[2])
    let signedText = "\(parts[0]).\(parts[1])"
    for (text, isValid) in [(signedText, true), ("\(signedText)x", false)] {
      #expect(
        SignatureVerifier.accepts(
          signature, of: Array(text.utf8), digest: .sha256, isPSS: true, privateKeyPEM: pem) == isValid)
    }
  }

  @Test("An assertion can contain all certificates, with that of the application first")
  func chain() throws {
    let header = String(decoding: try decode(try assertionParts(sendsChain: true)[0]), as: UTF8.self)
    // In the file, the certificate of the application is the second one.
    let certificates = try Certificate.all(in: try Fixture.text("azure/certificate.pem"))
      .map { Base64.encode($0.der) }
    #expect(header.hasSuffix(#","x5c":["\#(certificates[1])","\#(certificates[0])"]}"#))
  }

  @Test("A PKCS#12 file can be read with its passphrase, in DER or BER encoding")
  func pkcs12() throws {
    let base64 = try Fixture.text("azure/certificate.p12.base64").filter { !$0.isNewline }
    let file = try #require(Base64.decode(base64))
    let certificates = try Certificate.all(in: try Fixture.text("azure/certificate.pem"))
    #expect(Set(try PKCS12(file, passphrase: Secret("open")).chain) == Set(certificates))

    // In DER, the file begins with the type "sequence" (0x30) and a length that takes two bytes (0x82). BER also allows
    // three bytes for the same length (0x83), or no length (0x80) and an end marker (0, 0) after the content.
    #expect(file.prefix(2) == [0x30, 0x82])
    let longLength = [0x30, 0x83, 0] + file.dropFirst(2)
    let indefiniteLength = [0x30, 0x80] + file.dropFirst(4) + [0, 0]
    for file in [file, longLength, indefiniteLength] {
      _ = try AzureCertificate(file, passphrase: Secret("open"))
    }
    #expect(throws: KeyError.self) { try AzureCertificate(file, passphrase: Secret("wrong")) }
    #expect(throws: KeyError.self) { try AzureCertificate(file, passphrase: nil) }
    #expect(throws: KeyError.self) { try AzureCertificate(Array(file.dropLast(9)), passphrase: Secret("open")) }
  }

  // The character 0 is the byte 0x30, with which PKCS#12 files begin.
  @Test("Text is not mistaken for a PKCS#12 file", arguments: ["", "0", "01", "-----BEGIN"])
  func plainText(text: String) {
    #expect(!PKCS12.isLikelyFormat(of: Array(text.utf8)))
  }

  private func lookup(file: String) -> ProviderLookup {
    ProviderLookup(
      environment: [
        "AZURE_TENANT_ID": "t-1", "AZURE_CLIENT_ID": "c-1", "AZURE_CLIENT_CERTIFICATE_PATH": "/app.pem",
      ], files: InMemoryFiles(["/app.pem": file]))
  }

  @Test("A lookup signs in with the certificate from the environment")
  func signIn() async throws {
    let transport = FakeAzure().transport
    let pages = try await lookup(file: try Fixture.text("azure/certificate.pem")).run(FakeAzure.entry, transport)
    #expect(pages.first?.origin == "subscription sub-1, credentials from AZURE_CLIENT_CERTIFICATE_PATH")
    #expect(
      transport.requests.first?.bodyText.contains(
        "client_assertion_type=urn%3Aietf%3Aparams%3Aoauth%3Aclient-assertion-type%3Ajwt-bearer&client_assertion=ey")
        == true)
  }

  private static func invalidFiles() throws -> [(description: String, file: String)] {
    let pem = try Fixture.text("azure/certificate.pem")
    let keyStart = try #require(pem.firstRange(of: "-----BEGIN PRIVATE KEY")).lowerBound
    return [
      ("empty", ""), ("neither PEM nor PKCS#12", "\u{0}\u{1}PFX"),
      ("private key without a certificate", String(pem[keyStart...])),
    ]
  }

  @Test("The error for an invalid file names the variable and the file", arguments: try invalidFiles())
  func invalidFile(description: String, file: String) async throws {
    let transport = FakeAzure().transport
    let error = try #require(await lookup(file: file).failure(FakeAzure.entry, transport))
    #expect(error.code == .noCredentials)
    #expect(error.message.hasPrefix("AZURE_CLIENT_CERTIFICATE_PATH: /app.pem: "), "\(error.message)")
    #expect(!error.remedy.contains("AZURE_CLIENT_CERTIFICATE_PASSWORD"))
    #expect(transport.requests.isEmpty)
  }
}
