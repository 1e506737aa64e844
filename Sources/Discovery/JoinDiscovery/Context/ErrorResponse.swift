package import FoundationEssentials

/// A request or response with headers.
public protocol HTTPMessage {
  /// All headers, in order.
  var headers: [(name: String, value: String)] { get }
}

extension HTTPMessage {
  /// Returns the value of the first header with this name. Letter case does not matter.
  public func header(_ name: String) -> String? {
    headers.first { $0.name.lowercased() == name.lowercased() }?.value
  }
}

/// An HTTP response that reports an error, with the first part of its body.
public struct ErrorResponse: HTTPMessage, Sendable {
  /// The maximum number of bytes of the body that are read.
  package static let bodyLimit = 64 << 10

  /// The status code.
  public let status: Int
  /// All headers, in order.
  public let headers: [(name: String, value: String)]
  /// The first 64 KiB of the body. They may repeat secrets of the request.
  public let body: [UInt8]
  /// The URL of the request for messages: its scheme, host and port, and an ellipsis for the rest.
  public let url: String
  /// When the response arrived, by this machine's clock.
  package let receivedAt: Date

  /// Creates an error response.
  package init(
    status: Int, headers: [(name: String, value: String)] = [], body: [UInt8] = [], url: String, receivedAt: Date
  ) {
    self.status = status
    self.headers = headers
    self.body = body
    self.url = url
    self.receivedAt = receivedAt
  }
}

extension ErrorResponse: CustomStringConvertible, CustomReflectable {
  /// The URL and status.
  public var description: String { "\(url) answered \(status)" }
  /// A mirror without headers and body, which may contain secrets.
  public var customMirror: Mirror { Mirror(self, children: ["status": status]) }
}
