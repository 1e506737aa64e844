internal import Glibc

/// Starts a thread for a call that may block for long, such as a program or a query to a silent name server.
///
/// Hundreds of these can run at once, and an `NIOThreadPool` of that size would keep all its threads while idle. The
/// caller must limit their number.
package enum DetachedThread {
  /// A closure as an object, since `pthread_create` takes a pointer.
  private final class Work: Sendable {
    let body: @Sendable () -> Void
    init(_ body: @escaping @Sendable () -> Void) { self.body = body }
  }

  /// Returns the result of `body`, which may block forever, or nil as soon as the task is cancelled.
  package static func result<Value: Sendable>(
    of body: @escaping @Sendable () -> Value
  ) async throws(Shortage) -> Value? {
    let (results, continuation) = AsyncStream.makeStream(of: Value.self)
    try start { continuation.yield(body()) }
    return await results.first { _ in true }
  }

  /// Runs `body` on a new thread. Throws if the system cannot create one.
  package static func start(_ body: @escaping @Sendable () -> Void) throws(Shortage) {
    var thread = pthread_t()
    let work = Unmanaged.passRetained(Work(body))
    let error = pthread_create(
      &thread, nil,
      { argument in
        if let argument { Unmanaged<Work>.fromOpaque(argument).takeRetainedValue().body() }
        return nil
      }, work.toOpaque())
    guard error == 0 else {
      work.release()
      throw .threads
    }
    pthread_detach(thread)
  }
}
