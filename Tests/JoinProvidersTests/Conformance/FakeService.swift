import JoinDiscovery
import JoinTestKit

/// The service of a conformance case. A test can replace its responses.
final class FakeService: Sendable {
  enum Response: Sendable {
    /// The usual response of the case. A list contains one machine, at 10.0.0.1.
    case normal
    /// A page with machines at these addresses. `linkHost` is the host in the URL of the next page.
    case page([String], nextToken: String?, linkHost: String? = nil)
    case custom(HTTPResponse)
    /// Half of the normal response, then a broken connection.
    case interrupted
    /// Half of the normal response, then a normal end of the body.
    case truncated
    /// No response until the task is cancelled.
    case never
  }

  let testCase: ConformanceCase
  private let script: @Sendable (_ index: Int, _ listIndex: Int?, _ request: CloudRequest) -> Response
  private let counts = AwaitableValue((all: 0, list: 0))

  /// Creates a service that answers list requests with `listResponse`. The first list request has the index 0.
  init(
    _ testCase: ConformanceCase,
    listResponse: @escaping @Sendable (_ index: Int, _ request: CloudRequest) -> Response = { _, _ in .normal }
  ) {
    self.testCase = testCase
    script = { _, listIndex, request in listIndex.map { listResponse($0, request) } ?? .normal }
  }

  /// Creates a service that answers the first `count` requests normally, and all others with `response`.
  init(
    _ testCase: ConformanceCase, afterRequests count: Int, response: @escaping @Sendable (CloudRequest) -> Response
  ) {
    self.testCase = testCase
    script = { index, _, request in index < count ? .normal : response(request) }
  }

  /// Creates a service whose list has these pages.
  convenience init(_ testCase: ConformanceCase, pages: [[String]]) {
    self.init(testCase) { index, _ in
      index < pages.count
        ? .page(pages[index], nextToken: index + 1 < pages.count ? "page-\(index + 2)" : nil) : .normal
    }
  }

  /// Creates a service that always returns this body for its list.
  convenience init(_ testCase: ConformanceCase, listBody: String) {
    self.init(testCase) { _, _ in .custom(.text(200, listBody)) }
  }

  /// The number of list requests so far.
  var listRequestCount: Int { counts.current.list }

  var transport: ScriptedTransport {
    ScriptedTransport { request throws(HTTPTransportError) in try await self.response(to: request) }
  }

  private func response(to request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse {
    // Without this, a test with an endless list would never suspend, and would block a thread that other tests need.
    await Task.yield()
    let nonPageResponse = testCase.nonPageResponse(request)
    let isListRequest = nonPageResponse == nil
    let (index, listIndex) = counts.change { counts in
      defer {
        counts.all += 1
        if isListRequest { counts.list += 1 }
      }
      return (counts.all, isListRequest ? counts.list : nil)
    }
    let normal =
      nonPageResponse ?? testCase.page(FakePage(request: request, addresses: ["10.0.0.1"], nextToken: nil))
    switch script(index, listIndex, request) {
    case .normal: return normal
    case .page(let addresses, let nextToken, let host):
      return testCase.page(FakePage(request: request, addresses: addresses, nextToken: nextToken, linkHost: host))
    case .custom(let response): return response
    case .interrupted: return await Self.half(of: normal, error: HTTPTransportError(.closed, "the connection broke"))
    case .truncated: return await Self.half(of: normal, error: nil)
    case .never:
      await suspendUntilCancelled()
      throw HTTPTransportError(.cancelled, "the request was cancelled")
    }
  }

  private static func half(of response: HTTPResponse, error: HTTPTransportError?) async -> HTTPResponse {
    let bytes = (try? await response.body.collect(limit: .max)) ?? []
    let body = HTTPBody {
      var chunks = [Array(bytes.prefix(bytes.count / 2))][...]
      return {
        if let chunk = chunks.popFirst() { return chunk }
        if let error { throw error }
        return nil
      }
    }
    return HTTPResponse(status: response.status, headers: response.headers, body: body)
  }
}
