import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTP1

/// A request as it is written to a connection.
struct OutgoingRequest: Sendable {
  /// The methods that need no `Content-Length` without a body (RFC 9110, section 8.6).
  private static let methodsWithoutBody: Set<String> = ["GET", "HEAD", "DELETE", "TRACE"]

  let head: HTTPRequestHead
  let body: ByteBuffer
  let progress: RequestProgress

  /// Adds the headers that the client sets. Throws if a header could change the meaning of the request.
  init(
    _ request: CloudRequest, url: URLParts, settings: ClientSettings, progress: RequestProgress
  ) throws(HTTPTransportError) {
    if let fault = Self.fault(in: request) {
      throw HTTPTransportError(.malformed, "the request to \(request.destination(url)) failed: \(fault)")
    }
    var headers = HTTPHeaders(request.headers.map { ($0.name, $0.value) })
    headers.replaceOrAdd(name: "Host", value: url.authority)
    headers.replaceOrAdd(name: "User-Agent", value: Self.userAgent)
    headers.replaceOrAdd(name: "Accept-Encoding", value: "gzip")
    if !settings.keepsConnections { headers.replaceOrAdd(name: "Connection", value: "close") }
    headers.remove(name: "Transfer-Encoding")
    headers.remove(name: "Content-Length")
    if !request.body.isEmpty || !Self.methodsWithoutBody.contains(request.method) {
      headers.add(name: "Content-Length", value: "\(request.body.count)")
    }
    var target: String = url.target
    if case .forward(let proxy) = settings.route {
      // A proxy needs the absolute URL (RFC 9112, section 3.2.2).
      target = "http://\(url.authority)\(url.target)"
      if let credentials = proxy.basicCredentials {
        headers.replaceOrAdd(name: "Proxy-Authorization", value: "Basic \(credentials.reveal())")
      }
    }
    head = HTTPRequestHead(
      version: .http1_1, method: HTTPMethod(rawValue: request.method), uri: target, headers: headers)
    body = ByteBuffer(bytes: request.body)
    self.progress = progress
  }

  static var userAgent: String { "dkron/\(Version.current)" }

  /// Returns what RFC 9110 forbids in the request. The text has no value, since that may be secret.
  private static func fault(in request: CloudRequest) -> String? {
    guard isToken(request.method) else { return "invalid method" }
    guard request.headers.allSatisfy({ isToken($0.name) }) else { return "invalid header field names" }
    let hasControls: Bool = request.headers.contains { header in
      header.value.utf8.contains { $0.isControlASCII && $0 != UInt8(ascii: "\t") }
    }
    return hasControls ? "invalid header field values" : nil
  }

  private static func isToken(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { $0.isVisibleASCII && !#""(),/:;<=>?@[\]{}"#.utf8.contains($0) }
  }
}
