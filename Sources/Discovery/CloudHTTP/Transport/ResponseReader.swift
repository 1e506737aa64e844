import AsyncHTTPClient
import JoinDiscovery
import LocalSystem
import NIOCore
import NIOHTTP1
import Synchronization

/// Reads a response. The request is cancelled when the reader is released, or when the task that reads is cancelled.
final class ResponseReader: Sendable {
  private let delegate: ResponseDelegate
  private let request: HTTPClient.Task<Void>
  /// Keeps the connection open, even if the cache releases the client.
  private let client: SharedHTTPClient
  private let turn: Turns.Turn
  private let errors: TransportErrorTranslator

  init(
    delegate: ResponseDelegate, request: HTTPClient.Task<Void>, client: SharedHTTPClient, turn: Turns.Turn,
    errors: TransportErrorTranslator
  ) {
    self.client = client
    self.turn = turn
    self.delegate = delegate
    self.request = request
    self.errors = errors
  }

  deinit {
    request.cancel()
  }

  /// Waits for the status and headers.
  func head() async throws(HTTPTransportError) -> HTTPResponseHead {
    do {
      return try await withTaskCancellationHandler {
        try await delegate.head()
      } onCancel: {
        request.cancel()
      }
    } catch {
      throw errors.translate(error, didReceiveHead: false)
    }
  }

  /// Waits for the next chunk of the body. Returns nil at its end.
  func nextChunk() async throws -> [UInt8]? {
    do {
      return try await withTaskCancellationHandler {
        try await delegate.nextChunk().map { Array($0.readableBytesView) }
      } onCancel: {
        request.cancel()
      }
    } catch {
      try Task.checkCancellation()
      throw errors.translate(error, didReceiveHead: true)
    }
  }
}

/// Passes a response from the event loop to the task that reads it. It holds at most one chunk of the body, and
/// receives the next one only after the task has taken it.
final class ResponseDelegate: HTTPClientResponseDelegate {
  typealias Response = Void
  typealias HeadWaiter = CheckedContinuation<Result<HTTPResponseHead, any Error>, Never>
  typealias ChunkWaiter = CheckedContinuation<Result<ByteBuffer?, any Error>, Never>

  private struct State {
    var head: HTTPResponseHead?
    var headWaiter: HeadWaiter?
    /// A chunk that no task has taken yet. The next chunk arrives after the promise succeeds.
    var chunk: (buffer: ByteBuffer, promise: EventLoopPromise<Void>)?
    var chunkWaiter: ChunkWaiter?
    var receivedBytes = 0
    /// How the response ended; nil until then.
    var end: Result<Void, any Error>?
  }

  /// The error if a connection has no `RequestGate`, so that the placeholder was sent.
  private static let missingGate: HTTPTransportError = .init(
    .misconfigured, "the request was not sent, since this version of AsyncHTTPClient does not let the program add TLS",
    cause: .incompatibleClient)

  private let state = Mutex(State())
  private let bodyLimit: Int
  private let isRequestHeld: @Sendable () -> Bool

  /// `isRequestHeld` returns true until a `RequestGate` has taken the request.
  init(bodyLimit: Int, isRequestHeld: @escaping @Sendable () -> Bool) {
    self.bodyLimit = bodyLimit
    self.isRequestHeld = isRequestHeld
  }

  func head() async throws -> HTTPResponseHead {
    try await withCheckedContinuation { (waiter: HeadWaiter) in
      let result: Result<HTTPResponseHead, any Error>? = state.withLock { state in
        if let head = state.head { return .success(head) }
        if case .failure(let error) = state.end { return .failure(error) }
        state.headWaiter = waiter
        return nil
      }
      if let result { waiter.resume(returning: result) }
    }.get()
  }

  func nextChunk() async throws -> ByteBuffer? {
    try await withCheckedContinuation { (waiter: ChunkWaiter) in
      let (result, promise) = state.withLock { state -> (Result<ByteBuffer?, any Error>?, EventLoopPromise<Void>?) in
        if let chunk = state.chunk {
          state.chunk = nil
          return (.success(chunk.buffer), chunk.promise)
        }
        if let end = state.end { return (end.map { nil }, nil) }
        state.chunkWaiter = waiter
        return (nil, nil)
      }
      promise?.succeed()
      if let result { waiter.resume(returning: result) }
    }.get()
  }

  func didSendRequestHead(task: HTTPClient.Task<Void>, _ head: HTTPRequestHead) {
    if isRequestHeld() { finish(.failure(Self.missingGate)) }
  }

  func didReceiveHead(task: HTTPClient.Task<Void>, _ head: HTTPResponseHead) -> EventLoopFuture<Void> {
    if isRequestHeld() { return task.eventLoop.makeFailedFuture(Self.missingGate) }
    let waiter = state.withLock { state in
      state.head = head
      return state.headWaiter.take()
    }
    waiter?.resume(returning: .success(head))
    return task.eventLoop.makeSucceededVoidFuture()
  }

  func didReceiveBodyPart(task: HTTPClient.Task<Void>, _ buffer: ByteBuffer) -> EventLoopFuture<Void> {
    let promise = task.eventLoop.makePromise(of: Void.self)
    let (waiter, isTooLarge) = state.withLock { state -> (ChunkWaiter?, Bool) in
      state.receivedBytes += buffer.readableBytes
      if state.receivedBytes > bodyLimit { return (nil, true) }
      guard let waiter = state.chunkWaiter else {
        state.chunk = (buffer, promise)
        return (nil, false)
      }
      state.chunkWaiter = nil
      return (waiter, false)
    }
    if isTooLarge {
      promise.fail(HTTPTransportError(.bodyTooLarge, "the response is larger than \(bodyLimit) bytes"))
    } else if let waiter {
      promise.succeed()
      waiter.resume(returning: .success(buffer))
    }
    return promise.futureResult
  }

  func didReceiveError(task: HTTPClient.Task<Void>, _ error: any Error) {
    finish(.failure(error))
  }

  func didFinishRequest(task: HTTPClient.Task<Void>) throws {
    finish(.success(()))
  }

  private func finish(_ end: Result<Void, any Error>) {
    let (headWaiter, chunkWaiter, promise) = state.withLock { state in
      if state.end == nil { state.end = end }
      defer {
        state.headWaiter = nil
        state.chunkWaiter = nil
      }
      var promise: EventLoopPromise<Void>?
      // After an error, the rest of the body is useless. After a success, the last chunk must still be read.
      if case .failure = end {
        promise = state.chunk?.promise
        state.chunk = nil
      }
      return (state.headWaiter, state.chunkWaiter, promise)
    }
    promise?.succeed()
    switch end {
    case .success:
      // A task still waits for the head only if the response ended without one.
      headWaiter?.resume(returning: .failure(HTTPClientError.remoteConnectionClosed))
      chunkWaiter?.resume(returning: .success(nil))
    case .failure(let error):
      headWaiter?.resume(returning: .failure(error))
      chunkWaiter?.resume(returning: .failure(error))
    }
  }
}
