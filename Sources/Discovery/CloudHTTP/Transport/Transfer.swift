import CCurl
import Glibc
import JoinDiscovery

/// One request in a multi handle of libcurl. Only the thread of that handle uses it.
final class Transfer {
  /// What a request is waiting for.
  enum Step: Equatable, Sendable {
    case connection
    /// The handshake with the peer that has this label.
    case handshake(String)
    case tunnel
    case head
    case body
  }

  let easy = EasyHandle()
  private(set) var hasEnded: Bool = false
  private let exchange: Exchange
  private let multi: UnsafeMutableRawPointer?
  private let start: ContinuousClock.Instant = .now
  /// The socket while it connects, and when its time is over.
  private var connecting: (socket: Int32, deadline: ContinuousClock.Instant)?
  /// The bytes that were sent before the latest connection was opened; nil on a kept connection.
  private var earlierBytes: Int?
  private var handshakes: [TLSHandshake] = []
  private var head = HeadParser()
  private var hasHead: Bool = false
  private var isPaused: Bool = false
  /// The error of the system if no socket could be opened.
  private var socketError: Int32?

  /// Adds a request to a multi handle.
  init(_ exchange: Exchange, in multi: UnsafeMutableRawPointer?) {
    self.exchange = exchange
    self.multi = multi
    easy.configure(for: route)
    easy.note(
      set_callbacks(
        easy.pointer, Unmanaged.passUnretained(self).toOpaque(),
        { owner, _, address in Transfer.at(owner).openSocket(to: address.unsafelyUnwrapped) },
        { _, context, owner in Transfer.at(owner).beginHandshake(in: OpaquePointer(context)) },
        { bytes, _, count, owner in Transfer.at(owner).receiveHeader(.init(start: bytes, count: count)) },
        { bytes, _, count, owner in Transfer.at(owner).receiveBody(.init(start: bytes, count: count)) }))
    if easy.result == CURLE_OK, curl_multi_add_handle(multi, easy.pointer) != CURLM_OK { easy.note(CURLE_FAILED_INIT) }
    if easy.result != CURLE_OK { end(with: route.libraryError(easy.result)) }
  }

  private static func at(_ owner: UnsafeMutableRawPointer?) -> Transfer {
    Unmanaged<Transfer>.fromOpaque(owner.unsafelyUnwrapped).takeUnretainedValue()
  }

  private var route: Route { exchange.route }

  /// When the request, or its attempt to connect, has used up its time.
  var deadline: ContinuousClock.Instant {
    let end: ContinuousClock.Instant = start + route.request.timeout
    return min(end, connecting?.deadline ?? end)
  }

  private var step: Step {
    if hasHead { return .body }
    if connecting != nil { return .connection }
    if let handshake = handshakes.last, !handshake.isDone { return .handshake(handshake.peer.label) }
    guard let earlierBytes, route.proxy != nil, route.forwarder == nil else { return .head }
    let isOpen: Bool =
      route.usesTLS ? handshakes.count == route.peers.count : easy[CURLINFO_REQUEST_SIZE] > earlierBytes
    return isOpen ? .head : .tunnel
  }

  /// Ends the transfer if it is abandoned or late, and continues it after a pause.
  func check() {
    // libcurl's own limit for connecting would include the tunnel and TLS.
    var address = sockaddr()
    var size = socklen_t(MemoryLayout<sockaddr>.size)
    if let connecting, getpeername(connecting.socket, &address, &size) == 0 { self.connecting = nil }
    exchange.report(step)
    if exchange.isAbandoned { return end(with: route.cancellationError) }
    if deadline <= .now { return end(with: route.timeoutError(in: step, after: route.request.timeout)) }
    guard isPaused, !exchange.isFull else { return }
    isPaused = false
    let result: CURLcode = curl_easy_pause(easy.pointer, CURLPAUSE_CONT)
    if result != CURLE_OK { end(with: result) }
  }

  /// Ends the transfer with the result of libcurl.
  func end(with result: CURLcode) {
    if result == CURLE_OK, hasHead { return end(with: nil) }
    if result != CURLE_COULDNT_CONNECT, result != CURLE_OPERATION_TIMEDOUT { connecting = nil }
    let fault = TransferFault(
      code: result, step: step, errno: socketError ?? Int32(easy[CURLINFO_OS_ERRNO]), hasReceivedHeaders: head.size > 0,
      tunnelStatus: easy[CURLINFO_HTTP_CONNECTCODE], socksCode: CURLproxycode(UInt32(easy[CURLINFO_PROXY_ERROR])))
    end(with: handshakes.last?.error(for: fault) ?? route.error(for: fault))
  }

  func end(with error: HTTPTransportError?) {
    hasEnded = true
    curl_multi_remove_handle(multi, easy.pointer)
    exchange.send(.end(error))
  }

  // MARK: - Callbacks

  private func openSocket(to pointer: UnsafeMutablePointer<curl_sockaddr>) -> Int32 {
    if route.request.socketPath?.hasPrefix("\0") == true { pointer.padAbstractName() }
    let address: curl_sockaddr = pointer.pointee
    let descriptor: Int32 = socket(address.family, address.socktype | Int32(SOCK_CLOEXEC.rawValue), address.protocol)
    socketError = descriptor < 0 ? errno : nil
    // A response may take long. But if a firewall has forgotten a kept connection, not even the request arrives.
    var limit = Int32(clamping: route.setupTimeout.milliseconds)
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_USER_TIMEOUT, &limit, socklen_t(MemoryLayout<Int32>.size))
    connecting = (descriptor, .now + route.request.connectTimeout)
    earlierBytes = easy[CURLINFO_REQUEST_SIZE]
    handshakes = []
    return descriptor
  }

  private func beginHandshake(in context: OpaquePointer?) -> CURLcode {
    connecting = nil
    guard let peer = route.peers.dropFirst(handshakes.count).first,
      let handshake = TLSHandshake(with: peer, in: context)
    else { return CURLE_ABORTED_BY_CALLBACK }
    handshakes.append(handshake)
    return CURLE_OK
  }

  /// Reads one line. Returns its size, or 0 to end the transfer.
  private func receiveHeader(_ bytes: UnsafeRawBufferPointer) -> Int {
    let isEnd: Bool = head.read(bytes)
    if head.isTooLarge { return 0 }
    // Neither an interim response nor the answer to CONNECT has such a status.
    guard isEnd, !hasHead, easy[CURLINFO_RESPONSE_CODE] >= 200 else { return bytes.count }
    guard head.isUnambiguous else { return 0 }
    hasHead = true
    exchange.send(.head(status: easy[CURLINFO_RESPONSE_CODE], headers: head.headers))
    return bytes.count
  }

  /// Passes a part of the body on. Returns its size, 0 to end the transfer, or the request for a pause.
  private func receiveBody(_ bytes: UnsafeRawBufferPointer) -> Int {
    guard hasHead, !bytes.isEmpty else { return 0 }
    isPaused = exchange.isFull
    if isPaused { return Int(CURL_WRITEFUNC_PAUSE) }
    exchange.send(.body(Array(bytes)))
    return bytes.count
  }
}

extension UnsafeMutablePointer<curl_sockaddr> {
  /// Fills the address of an abstract socket with NULs, as SwiftNIO does for the one at which the agent listens.
  fileprivate func padAbstractName() {
    guard let start = pointer(to: \.addr) else { return }
    let size: Int = MemoryLayout<sockaddr_un>.size
    memset(UnsafeMutableRawPointer(start) + Int(pointee.addrlen), 0, size - Int(pointee.addrlen))
    pointee.addrlen = UInt32(size)
  }
}

extension Duration {
  var milliseconds: Int { Int(Swift.min(self / .milliseconds(1), Double(Int32.max))) }
}
