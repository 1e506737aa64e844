import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Secrets that a server repeats in an error response")
struct RepeatedSecretTests {
  /// Sends a request to a server that answers with status 403 and this text. Returns the message of the error.
  private func message(ifServerSends text: String, for request: CloudRequest) async throws -> String {
    let transport = ScriptedTransport(.text(403, text))
    let error = await #expect(throws: DiscoveryError.self) {
      try await CloudClientTests.client(transport).text { request }
    }
    return try #require(error).message
  }

  @Test(
    "A password is masked whether the server repeats it alone, after the user name, or as base64 credentials",
    arguments: ["password canary-key", "ops:canary-key", "Basic b3BzOmNhbmFyeS1rZXk="])
  func basic(repeated: String) async throws {
    let request = try CloudRequest(url: "https://api.example/")
      .authorized(by: .basic(user: "ops", password: Secret("canary-key")), provider: "dummy")
    let message = try await message(ifServerSends: "invalid: \(repeated)!", for: request)
    #expect(message.contains("<secret>!"))
    #expect(!message.contains("canary") && !message.contains("b3Bz"))
  }

  @Test("A secret form field is masked even if the server repeats it with JSON escapes")
  func form() async throws {
    let form = [FormField("user", "ops"), .secret("password", Secret(#"can"ary \1"#))]
    #expect(String(decoding: form.encoded, as: UTF8.self) == "user=ops&password=can%22ary+%5C1")
    let request = CloudRequest(
      method: "POST", url: "https://api.example/", body: form.encoded, secrets: form.secrets)
    let message = try await message(ifServerSends: #"{"user":"ops","password":"can\u0022ary \\1"}"#, for: request)
    #expect(message.contains(#"{"user":"ops","password":"<secret>"}"#))
  }

  /// Messages contain at most 200 characters of a response, so they can end in the middle of the token.
  @Test("A secret at the end of an excerpt is masked completely", arguments: 150...200)
  func truncated(position: Int) async throws {
    let token = "canary" + String(repeating: "x", count: 60)
    let request = try CloudRequest(url: "https://api.example/")
      .authorized(by: .bearer(Secret(token)), provider: "dummy")
    let message = try await message(ifServerSends: String(repeating: "-", count: position) + token, for: request)
    #expect(!message.contains("canary"))
    #expect(message.hasSuffix("…"))
  }
}
