import CCurl
import JoinDiscovery
import LocalSystem

/// Makes a response of the events of an exchange. Its body is decompressed, and ends at the limit of the request.
struct ResponseReader: Sendable {
  let events: AsyncStream<Exchange.Event>
  let exchange: Exchange
  /// A transport closes its connections when it is released.
  let transport: CurlTransport

  /// Waits for the status and headers.
  func response() async throws(HTTPTransportError) -> HTTPResponse {
    switch await nextEvent() {
    case .head(let status, let headers):
      var response = HTTPResponse(status: status, headers: headers, body: HTTPBody([]))
      let encoding: String? = response.header("Content-Encoding")?.lowercased()
      response.body = body(isCompressed: encoding == "gzip" || encoding == "deflate")
      return response
    case .end(let error?):
      if case .shortage(let shortage) = error.cause { shortage.note() }
      throw error
    default: throw exchange.route.cancellationError
    }
  }

  private func nextEvent() async -> Exchange.Event? { await events.first { _ in true } }

  private func body(isCompressed: Bool) -> HTTPBody {
    HTTPBody {
      let decompressor: Decompressor? = isCompressed ? Decompressor(for: exchange.route) : nil
      var size: Int = 0
      return {
        let chunk: [UInt8]? =
          if let decompressor { try await decompressor.next(from: nextBytes) } else { try await nextBytes() }
        size += chunk?.count ?? 0
        if size > exchange.route.request.responseLimit { throw exchange.route.sizeError }
        return chunk
      }
    }
  }

  private func nextBytes() async throws -> [UInt8]? {
    let event: Exchange.Event? = await nextEvent()
    try Task.checkCancellation()
    if case .end(let error?) = event { throw error }
    guard case .body(let bytes) = event else { return nil }
    exchange.noteRead(bytes.count)
    return bytes
  }
}

/// Decompresses a body with zlib. libcurl could do so too, but it takes a stream that breaks off for a complete one.
private final class Decompressor {
  private static let chunkSize: Int = 64 << 10

  private let route: Route
  /// zlib requires that the stream never moves.
  private let stream: UnsafeMutablePointer<z_stream> = .allocate(capacity: 1)
  private var input: ArraySlice<UInt8> = []
  private var isComplete: Bool = true

  init(for route: Route) {
    self.route = route
    stream.initialize(to: z_stream())
    _ = begin_inflating(stream)
  }

  deinit {
    inflateEnd(stream)
    stream.deallocate()
  }

  /// Returns the next chunk, or nil at the end. `source` returns the compressed ones.
  func next(from source: () async throws -> [UInt8]?) async throws -> [UInt8]? {
    while true {
      try Task.checkCancellation()
      if !input.isEmpty || !isComplete {
        let output: [UInt8] = try decompress()
        if !output.isEmpty { return output }
      }
      guard input.isEmpty else { continue }
      guard let bytes = try await source() else { break }
      input = bytes[...]
    }
    guard isComplete else { throw route.decompressionError }
    return nil
  }

  private func decompress() throws -> [UInt8] {
    var result: Int32 = Z_OK
    let output = [UInt8](unsafeUninitializedCapacity: Self.chunkSize) { output, count in
      input.withUnsafeBufferPointer { input in
        stream.pointee.next_in = UnsafeMutablePointer(mutating: input.baseAddress)
        stream.pointee.avail_in = uInt(input.count)
        stream.pointee.next_out = output.baseAddress
        stream.pointee.avail_out = uInt(Self.chunkSize)
        result = inflate(stream, Z_NO_FLUSH)
      }
      count = Self.chunkSize - Int(stream.pointee.avail_out)
    }
    guard [Z_OK, Z_BUF_ERROR, Z_STREAM_END].contains(result) else { throw route.decompressionError }
    input = input.suffix(Int(stream.pointee.avail_in))
    isComplete = result == Z_STREAM_END
    // A body may consist of several gzip files.
    if isComplete { inflateReset(stream) }
    return output
  }
}
