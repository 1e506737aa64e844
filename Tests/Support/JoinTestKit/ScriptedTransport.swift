package import JoinDiscovery

/// A transport whose responses a test defines. It uses no network, and records all requests.
package final class ScriptedTransport: HTTPTransport {
  /// Returns the response to a request.
  package typealias Script = @Sendable (CloudRequest) async throws(HTTPTransportError) -> HTTPResponse

  private let script: Script
  private let record = AwaitableValue<[CloudRequest]>([])

  /// Creates a transport. `script` is called for each request, also for several at the same time.
  package init(_ script: @escaping Script) {
    self.script = script
  }

  /// Creates a transport that returns these responses or errors one after the other. Further requests fail.
  package convenience init(answers: [Result<HTTPResponse, HTTPTransportError>]) {
    let remaining = AwaitableValue(answers[...])
    self.init { (request) throws(HTTPTransportError) in
      guard let answer = remaining.change({ $0.popFirst() }) else {
        throw HTTPTransportError(.closed, "the test defines no response to \(request.method) \(request.url)")
      }
      return try answer.get()
    }
  }

  /// Creates a transport that returns these responses one after the other. Further requests fail.
  package convenience init(_ answers: HTTPResponse...) {
    self.init(answers: answers.map { .success($0) })
  }

  /// All requests so far.
  package var requests: [CloudRequest] { record.current }

  /// Waits for a number of requests, and returns all requests so far.
  package func waitForRequests(count: Int) async throws -> [CloudRequest] {
    try await record.first { $0.count >= count ? $0 : nil }
  }

  /// Records the request, and returns the response from the script.
  package func send(_ request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse {
    record.change { $0.append(request) }
    return try await script(request)
  }
}

extension HTTPResponse {
  /// Creates a response whose body is a string.
  package static func text(
    _ status: Int = 200, headers: [(name: String, value: String)] = [], _ body: String = ""
  ) -> HTTPResponse {
    HTTPResponse(status: status, headers: headers, body: HTTPBody(Array(body.utf8)))
  }
}
