import CloudHTTP
import JoinDiscovery
import JoinTestKit
import Testing

@Suite("The messages of error responses")
struct ErrorMessageTests {
  @Test(
    "The message contains only the code and text of an error in JSON, and otherwise the whole body",
    arguments: [
      (#"{"error":{"code":"denied","message":"unknown \"token\"","details":{}}}"#, #"denied: unknown "token""#),
      (#"{"errors":[{"reason":"too long","field":"a"},{"reason":"invalid"}]}"#, "too long: invalid"),
      (#"{"error":"no such key","status":400}"#, "no such key"),
      (#"{"type":"error","message":"no"}"#, "no"),
      (#"{"errors":["no"],"code":7}"#, #"{"errors":["no"],"code":7}"#),
      ("<p>no</p>", "<p>no</p>"),
    ])
  func message(body: String, expected: String) async throws {
    let client = CloudClientTests.client(ScriptedTransport(.text(400, body)))
    let error = try #require(await CloudClientTests.failure(of: client))
    #expect(error.message == "https://api.example/… answered 400: \(expected)")
  }
}
