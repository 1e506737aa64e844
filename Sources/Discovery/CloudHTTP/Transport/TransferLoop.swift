import CCurl
import Dispatch
import Glibc
import JoinDiscovery
import LocalSystem
import Synchronization

/// Runs transfers side by side with a multi handle of libcurl, which keeps their connections.
///
/// It has a thread of its own, because a handshake computes for milliseconds and reads the system's certificates.
/// The thread starts with a request. It closes all connections and ends when there has been none for a while.
final class TransferLoop: Sendable {
  private struct State {
    var waiting: [Exchange] = []
    /// The `eventfd` that wakes the thread; nil if there is no thread, or if it is closing its connections.
    var alarm: Int32?
    var threadCount: Int = 0
    var isStopped: Bool = false
    var endHandlers: [@Sendable () -> Void] = []
  }

  /// How long an idle connection is used again.
  static let idleTimeout: Duration = .seconds(30)

  /// The number of connections above which idle ones are closed. They have no turn, so a lookup of many servers would
  /// otherwise use up the descriptors.
  static var connectionLimit: Int { min(Share.requests.limit, 128) }

  /// A thread holds this while it may use OpenSSL, which frees its global state when the process exits.
  private static let openSSL = DispatchSemaphore(value: 1)

  /// Sets libcurl up at the first use. Contains the error if this libcurl cannot be used.
  private static let setupError: HTTPTransportError? = {
    let isReady: Bool = curl_global_init(Int(CURL_GLOBAL_SSL)) == CURLE_OK
    // The last handler runs first, so this one runs before that of OpenSSL.
    atexit { _ = TransferLoop.openSSL.wait(timeout: .now() + .seconds(1)) }
    let library: String = curl_version_info(CURLVERSION_FOURTH).pointee.ssl_version.map { String(cString: $0) } ?? ""
    if isReady, library.hasPrefix("OpenSSL/\(OPENSSL_version_major()).") { return nil }
    return HTTPTransportError(
      .misconfigured, "cannot use \(String(cString: curl_version())) with OpenSSL \(OPENSSL_version_major())",
      cause: .incompatibleClient)
  }()

  private let state = Mutex(State())

  /// Begins the transfer of an exchange, which gets all further errors as events.
  func start(_ exchange: Exchange) throws(HTTPTransportError) {
    try state.withLock { state throws(HTTPTransportError) in
      if state.isStopped { throw .stopped }
      if state.alarm == nil {
        do throws(Shortage) {
          state.alarm = try startThread()
        } catch {
          error.note()
          throw exchange.route.shortageError(error)
        }
        state.threadCount += 1
      }
      state.waiting.append(exchange)
    }
    wake()
  }

  /// Makes the thread look at all exchanges again.
  @Sendable func wake() {
    state.withLock { if let alarm = $0.alarm { eventfd_write(alarm, 1) } }
  }

  /// Ends all transfers, and refuses further ones. Calls `handler` once the connections are closed.
  func stop(then handler: @escaping @Sendable () -> Void = {}) {
    let hasEnded: Bool = state.withLock { state in
      state.isStopped = true
      if state.threadCount > 0 { state.endHandlers.append(handler) }
      return state.threadCount == 0
    }
    if hasEnded { handler() } else { wake() }
  }

  /// Starts a thread, and returns the descriptor that wakes it. `curl_multi_wakeup` can get lost in libcurl 8.21.
  private func startThread() throws(Shortage) -> Int32 {
    let alarm: Int32 = eventfd(0, Int32(EFD_CLOEXEC | EFD_NONBLOCK))
    guard alarm >= 0 else { throw .descriptors }
    do {
      try DetachedThread.start { self.run(alarm: alarm) }
    } catch {
      close(alarm)
      throw error
    }
    return alarm
  }

  private func run(alarm: Int32) {
    // libcurl 7.76 lets OpenSSL write to the socket, which would end a program that does not ignore this signal.
    var signals = sigset_t()
    sigaddset(&signals, SIGPIPE)
    pthread_sigmask(SIG_BLOCK, &signals, nil)
    Self.openSSL.wait()
    serve(alarm: alarm)
    close(alarm)
    OPENSSL_thread_stop()
    Self.openSSL.signal()
    let handlers: [@Sendable () -> Void] = state.withLock { state in
      state.threadCount -= 1
      return state.threadCount == 0 ? exchange(&state.endHandlers, with: []) : []
    }
    for handler in handlers { handler() }
  }

  private func serve(alarm: Int32) {
    if let error = Self.setupError { return retire { _ in error } }
    guard let multi = curl_multi_init() else { return retire { $0.shortageError(.descriptors) } }
    defer { curl_multi_cleanup(multi) }
    limit_connections(multi, Self.connectionLimit)
    var transfers: [Transfer] = []
    var idleEnd: ContinuousClock.Instant = .now + Self.idleTimeout
    while let exchanges = takeExchanges(orRetire: transfers.isEmpty && idleEnd <= .now) {
      transfers += exchanges.map { Transfer($0, in: multi) }
      if !transfers.isEmpty { idleEnd = .now + Self.idleTimeout }
      perform(&transfers, in: multi)
      wait(for: multi, or: alarm, until: transfers.map(\.deadline).reduce(idleEnd, min))
    }
    for transfer in transfers { transfer.end(with: .stopped) }
  }

  private func wait(for multi: UnsafeMutableRawPointer, or alarm: Int32, until end: ContinuousClock.Instant) {
    Self.openSSL.signal()
    defer { Self.openSSL.wait() }
    var extra = curl_waitfd(fd: alarm, events: Int16(CURL_WAIT_POLLIN), revents: 0)
    curl_multi_poll(multi, &extra, 1, Int32(max(0, (end - .now).milliseconds + 1)), nil)
    var count: eventfd_t = 0
    if extra.revents != 0 { eventfd_read(alarm, &count) }
  }

  private func perform(_ transfers: inout [Transfer], in multi: UnsafeMutableRawPointer) {
    var count: Int32 = 0
    curl_multi_perform(multi, &count)
    while let message = curl_multi_info_read(multi, &count)?.pointee {
      transfers.first { $0.easy.pointer == message.easy_handle }?.end(with: message.data.result)
    }
    for transfer in transfers where !transfer.hasEnded { transfer.check() }
    transfers.removeAll(where: \.hasEnded)
  }

  /// Returns the new exchanges; nil if the thread must end. Then the next request starts another one.
  private func takeExchanges(orRetire isIdle: Bool) -> [Exchange]? {
    let (exchanges, isLast) = state.withLock { state in
      let isLast: Bool = state.isStopped || isIdle && state.waiting.isEmpty
      if isLast { state.alarm = nil }
      return (exchange(&state.waiting, with: []), isLast)
    }
    guard isLast else { return exchanges }
    for exchange in exchanges { exchange.send(.end(.stopped)) }
    return nil
  }

  /// Fails the exchanges that wait, because this thread cannot serve any.
  private func retire(with error: (Route) -> HTTPTransportError) {
    let exchanges: [Exchange] = state.withLock { state in
      state.alarm = nil
      return exchange(&state.waiting, with: [])
    }
    for exchange in exchanges { exchange.send(.end(error(exchange.route))) }
  }
}

extension HTTPTransportError {
  fileprivate static let stopped = HTTPTransportError(.closed, "the program is stopping and sends no more requests")
}
