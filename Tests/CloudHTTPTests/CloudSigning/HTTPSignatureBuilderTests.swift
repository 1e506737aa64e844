import CloudHTTP
import JoinCryptography
import Testing

@Suite("HTTP signatures")
struct HTTPSignatureBuilderTests {
  private static let keyID = "/ops/keys/b4:fd:fa:e0:39:99:73:63:ca:8b:e0:fa:46:f3:f2:38"

  /// Source: https://datatracker.ietf.org/doc/html/draft-cavage-http-signatures-08#appendix-C.1
  @Test("The example in the specification has the published signature")
  func example() throws {
    let key = try SigningFixture.key("http-signature-key.pem")
    let builder = HTTPSignatureBuilder(date: "Thu, 05 Jan 2014 21:31:40 GMT")
    let signature = KeySignature(
      algorithm: key.defaultAlgorithm, bytes: try key.signature(of: builder.message, by: key.defaultAlgorithm))
    #expect(
      builder.authorization(keyID: Self.keyID, signature)
        == "Signature keyId=\"\(Self.keyID)\",algorithm=\"rsa-sha256\",headers=\"date\",signature=\""
        + "jKyvPcxB4JbmYY4mByyBY7cZfNl4OW9HpFQlG7N4YcJPteKTu4MWCLyk+gIr0wDgqtLWf9NLpMAMimdfsH7FSWGfbMFSrsVTHNTk0rK3"
        + "usrfFnti1dxsM4jl0kYJCKTGI/UWkqiaxwNiKqGcdlEDrTcUhhsFsOIo8VhddmZTZ8w=\"")
    #expect(try key.publicKey.md5Fingerprint == "b4:fd:fa:e0:39:99:73:63:ca:8b:e0:fa:46:f3:f2:38")
  }

  /// Source: https://docs.oracle.com/en-us/iaas/Content/API/Concepts/signingrequests.htm
  @Test("The example in Oracle Cloud's documentation has the documented signature")
  func oracleExample() throws {
    let key = try SigningFixture.key("http-signature-key.pem")
    let target =
      "get /20160918/instances?availabilityDomain=Pjwf%3A%20PHX-AD-1&compartmentId=ocid1.compartment.oc1.."
      + "aaaaaaaam3we6vgnherjq5q2idnccdflvjsnog7mlr6rtdb25gilchfeyjxa&displayName=TeamXInstances&volumeId=ocid1.volume."
      + "oc1.phx.abyhqljrgvttnlx73nmrwfaux7kcvzfs3s66izvxf2h4lgvyndsdsnoiwr5q"
    let builder = HTTPSignatureBuilder(
      date: "Thu, 05 Jan 2014 21:31:40 GMT",
      otherHeaders: [("(request-target)", target), ("host", "iaas.us-phoenix-1.oraclecloud.com")])
    let signature = KeySignature(
      algorithm: key.defaultAlgorithm, bytes: try key.signature(of: builder.message, by: key.defaultAlgorithm))
    #expect(
      builder.authorization(keyID: "k", signature)
        == "Signature keyId=\"k\",algorithm=\"rsa-sha256\",headers=\"date (request-target) host\",signature=\""
        + "GBas7grhyrhSKHP6AVIj/h5/Vp8bd/peM79H9Wv8kjoaCivujVXlpbKLjMPeDUhxkFIWtTtLBj3sUzaFj34XE6YZAHc9r2DmE4pMwOAy/kiI"
        + "TcZxa1oHPOeRheC0jP2dqbTll8fmTZVwKZOKHYPtrLJIJQHJjNvxFWeHQjMaR7M=\"")
  }

  @Test(
    "The Authorization header contains the name of the algorithm",
    arguments: [
      (SignatureAlgorithm.rsaPKCS1(.sha1), "rsa-sha1"), (.rsaPKCS1(.sha256), "rsa-sha256"),
      (.rsaPKCS1(.sha512), "rsa-sha512"), (.ecdsa(.sha256), "ecdsa-sha256"), (.ecdsa(.sha384), "ecdsa-sha384"),
      (.ecdsa(.sha512), "ecdsa-sha512"), (.ed25519, "ed25519-sha512"),
    ])
  func names(algorithm: SignatureAlgorithm, name: String) {
    let builder = HTTPSignatureBuilder(date: "Thu, 01 Jan 1970 00:00:00 GMT")
    #expect(
      builder.authorization(keyID: Self.keyID, KeySignature(algorithm: algorithm, bytes: [0, 1, 2]))
        == "Signature keyId=\"\(Self.keyID)\",algorithm=\"\(name)\",headers=\"date\",signature=\"AAEC\"")
  }

  @Test(
    "No Authorization header is created for an unsupported algorithm",
    arguments: [SignatureAlgorithm.rsaPSS(.sha256), .rsaPKCS1(.md5)])
  func unsupported(algorithm: SignatureAlgorithm) {
    let builder = HTTPSignatureBuilder(date: "Thu, 01 Jan 1970 00:00:00 GMT")
    #expect(builder.authorization(keyID: "k", KeySignature(algorithm: algorithm, bytes: [0])) == nil)
  }
}
