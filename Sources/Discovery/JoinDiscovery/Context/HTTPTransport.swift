package import JoinPrimitives
package import LocalSystem

/// Sends HTTP requests. It follows no redirects, and repeats a request only after a kept connection has failed.
package protocol HTTPTransport: Sendable {
  /// Sends a request, and returns when the headers of the response have arrived. The caller then reads the body.
  /// Cancelling the task ends the request at any time.
  func send(_ request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse
}

/// The status and headers of an HTTP response, and its body, which the caller reads.
package struct HTTPResponse: HTTPMessage, Sendable {
  /// The status code.
  package let status: Int
  /// All headers, in order.
  package let headers: [(name: String, value: String)]
  /// The decompressed body.
  package var body: HTTPBody
  /// The proxy that has read the request. The response may be its own, and quote its `Proxy-Authorization`.
  package var proxy: (address: String, credentials: Secret?)?

  /// Creates a response.
  package init(status: Int, headers: [(name: String, value: String)] = [], body: HTTPBody) {
    self.status = status
    self.headers = headers
    self.body = body
  }
}

/// A response body, which can be read once. Reading throws `HTTPTransportError` or `CancellationError`.
package struct HTTPBody: AsyncSequence, Sendable {
  /// Reads the body in chunks.
  package struct AsyncIterator: AsyncIteratorProtocol {
    fileprivate let readChunk: () async throws -> [UInt8]?
    /// Returns the next chunk, or nil at the end.
    package mutating func next() async throws -> [UInt8]? { try await readChunk() }
  }

  private let makeReader: @Sendable () -> (() async throws -> [UInt8]?)

  /// Creates a body from bytes.
  package init(_ bytes: [UInt8]) {
    makeReader = {
      var unread: [UInt8]? = bytes.isEmpty ? nil : bytes
      return { unread.take() }
    }
  }

  /// Creates a body. `makeReader` starts reading, and returns a function that returns the next chunk, or
  /// nil at the end.
  package init(makeReader: @escaping @Sendable () -> (() async throws -> [UInt8]?)) {
    self.makeReader = makeReader
  }

  /// Starts reading.
  package func makeAsyncIterator() -> AsyncIterator { AsyncIterator(readChunk: makeReader()) }

  /// Reads the whole body. Throws if it has more than `limit` bytes.
  package func collect(limit: Int) async throws -> [UInt8] {
    var bytes: [UInt8] = []
    for try await chunk in self {
      bytes += chunk
      if bytes.count > limit { throw HTTPTransportError(.bodyTooLarge, "the response is larger than \(limit) bytes") }
    }
    return bytes
  }
}

/// The error thrown if an HTTP request gets no complete response.
package struct HTTPTransportError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The kind of error.
  package enum Code: Sendable, Hashable {
    /// The URL is not an absolute http or https URL.
    case badURL
    /// The proxy setting, a certificate file or a private key is invalid.
    case misconfigured
    /// The host name has no address.
    case unresolvable
    /// The host refuses the connection, or cannot be reached from this machine.
    case refused
    /// Connecting, or the whole exchange, took too long.
    case timedOut
    /// The certificate is not trusted, or the TLS handshake failed.
    case tls
    /// The server does not use TLS on this port.
    case plaintext
    /// The proxy refused the connection or failed.
    case proxy
    /// The connection was closed too early, or the transport has been shut down.
    case closed
    /// The response is larger than its limit.
    case bodyTooLarge
    /// The response is not valid HTTP, or its compression is corrupt.
    case malformed
    /// The task was cancelled.
    case cancelled
  }

  /// A cause with a remedy of its own.
  package enum Cause: Sendable, Equatable {
    /// No trusted certificate has issued that of the server.
    case untrustedIssuer
    /// The certificate of the server is not valid at this time.
    case expired
    /// The certificate of an issuer is not valid at this time.
    case expiredIssuer
    /// A certificate in the chain has a weak key or signature.
    case weakCertificate
    /// A certificate in the chain is used for something that its extensions do not allow.
    case invalidCertificate
    /// The certificate of an https proxy has an unknown issuer. No TLS option applies to it.
    case untrustedProxy
    /// The certificate of an https proxy does not name it.
    case otherProxyName
    /// The issuer is unknown, and one of the trusted certificates cannot be parsed.
    case damagedIssuer
    /// A file with trusted certificates cannot be read.
    case unreadableFile(FileError.Reason)
    /// The process lacks a descriptor or a thread.
    case shortage(Shortage)
    /// The certificate of the server does not name the host.
    case otherHostName
    /// The server requires a client certificate.
    case clientCertificateMissing
    /// The server does not accept the client certificate.
    case clientCertificateRefused
    /// The server and this machine have no version or cipher in common.
    case incompatibleTLS
    /// The server does not announce secure renegotiation (RFC 5746).
    case legacyServer
    /// The libcurl of this machine does not use the same OpenSSL as this program.
    case incompatibleClient
    /// The proxy does not answer as its scheme requires.
    case proxyProtocol
    /// The proxy requires a login, and none was sent.
    case proxyLoginMissing
    /// The proxy has refused the user name and password.
    case proxyLoginRefused
    /// The proxy does not allow the host or the port.
    case refusedByProxy
    /// The proxy has tried in vain to reach the host.
    case unreachableByProxy
    /// The Unix socket is missing, or nothing listens at it.
    case socket
    /// The Unix socket is not open to this user.
    case deniedSocket
    /// The name of the server or proxy cannot be resolved.
    case name(NameResolutionError)
    /// This machine has no route to the server, so nothing was sent.
    case noRoute
    /// The network has reported that the server cannot be reached, so nothing was sent.
    case unreachableHost
    /// This machine has not let the connection begin, for the reason in the message.
    case localObstacle
    /// No connection was established, so nothing was sent.
    case notConnected
    /// The connection was established, and then nothing more arrived.
    case stalled
  }

  /// The kind of error.
  package let code: Code
  /// The exact cause; nil if the code says enough.
  package let cause: Cause?
  /// The failure and its cause, without secrets and query strings.
  package let message: String

  /// Whether no connection was established, so that the server has got nothing.
  package var isBeforeConnection: Bool { [.notConnected, .noRoute, .unreachableHost, .localObstacle].contains(cause) }

  /// Whether the name servers have answered that the host of the URL does not exist.
  package var isMissingName: Bool {
    if code == .unresolvable, case .name(let error) = cause { error.reason == .notFound } else { false }
  }

  /// Creates an error.
  package init(_ code: Code, _ message: String, cause: Cause? = nil) {
    self.code = code
    self.cause = cause
    self.message = message
  }

  /// Returns whether the codes and messages of two errors are equal.
  package static func == (left: Self, right: Self) -> Bool { left.code == right.code && left.message == right.message }

  /// The message.
  package var description: String { message }
}
