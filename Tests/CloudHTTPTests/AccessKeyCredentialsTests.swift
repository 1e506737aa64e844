import JoinDiscovery
import Testing

@testable import CloudHTTP

@Suite("Access keys in JSON")
struct AccessKeyCredentialsTests {
  @Test(
    "A field that is invalid or has another type is an error, but null is not",
    arguments: [
      (#""Token":null,"SecretAccessKey":"s""#, true), (#""Expiration":1799999999,"SecretAccessKey":"s""#, false),
      (#""SessionToken":"a\x","SecretAccessKey":"s""#, false), (#""SecretAccessKey":"a\x""#, false),
    ])
  func fields(text: String, isValid: Bool) {
    let json = Array(#"{"AccessKeyId":"id",\#(text)}"#.utf8)
    let credentials = try? AccessKeyCredentials(json: json, returnedBy: "the program", origin: "", provider: "aws")
    #expect((credentials != nil) == isValid)
  }
}
