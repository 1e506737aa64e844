import JoinDiscovery
import JoinPrimitives

/// Asks a SOCKS 5 proxy for a tunnel (RFC 1928), with a user name and password if it wants them (RFC 1929).
struct SOCKSHandshake: TunnelHandshake {
  /// The messages of the proxy.
  private enum Answer {
    case method, login, reply
  }

  private enum Method: UInt8 {
    case anonymous = 0
    case password = 2
  }

  private enum AddressType: UInt8 {
    case ipv4 = 1
    case name = 3
    case ipv6 = 4
  }

  private static let version: UInt8 = 5
  private static let loginVersion: UInt8 = 1
  private static let connectCommand: UInt8 = 1

  private let tunnel: Tunnel
  private var expected: Answer = .method
  /// The part of the expected answer that has arrived.
  private var bytes: [UInt8] = []

  init(_ tunnel: Tunnel) {
    self.tunnel = tunnel
  }

  private var proxy: ProxyServer { tunnel.proxy }

  var greeting: [UInt8] {
    let methods: [Method] = proxy.user == nil ? [.anonymous] : [.anonymous, .password]
    return [Self.version, UInt8(methods.count)] + methods.map(\.rawValue)
  }

  mutating func receive(_ byte: UInt8) throws(HTTPTransportError) -> TunnelStep {
    bytes.append(byte)
    // Each answer begins with a version and a code. Proxies differ in the version of the login.
    guard bytes[0] == Self.version || expected == .login else { throw proxy.invalidAnswerError }
    guard bytes.count > 1 else { return .wait }
    let code: UInt8 = bytes[1]
    switch expected {
    case .method:
      if code == Method.anonymous.rawValue { return send(try request(), expecting: .reply) }
      guard let user = proxy.user else { throw proxy.authenticationError }
      guard code == Method.password.rawValue else { throw proxy.error("accepts no login with a password") }
      return send(try login(of: user), expecting: .login)
    case .login:
      guard code == 0 else { throw proxy.authenticationError }
      return send(try request(), expecting: .reply)
    case .reply:
      guard code == 0 else { throw error(forReply: code) }
      return try isReplyComplete() ? .open : .wait
    }
  }

  private mutating func send(_ message: [UInt8], expecting answer: Answer) -> TunnelStep {
    expected = answer
    bytes = []
    return .send(message)
  }

  private func login(of user: String) throws(HTTPTransportError) -> [UInt8] {
    let name: [UInt8] = try field(user, "the user name in \(proxy.source)")
    let password: [UInt8] = try field(proxy.password?.reveal() ?? "", "the password in \(proxy.source)")
    return [Self.loginVersion] + name + password
  }

  private func request() throws(HTTPTransportError) -> [UInt8] {
    var message: [UInt8] = [Self.version, Self.connectCommand, 0]
    if let address = IPAddress(tunnel.host)?.bytes {
      let type: AddressType = address.count == 4 ? .ipv4 : .ipv6
      message += [type.rawValue] + address
    } else {
      message += try [AddressType.name.rawValue] + field(tunnel.host, "the host name")
    }
    return message + [UInt8(tunnel.port >> 8), UInt8(tunnel.port & 0xFF)]
  }

  /// Returns a text after its length.
  private func field(_ text: String, _ label: String) throws(HTTPTransportError) -> [UInt8] {
    guard let length = UInt8(exactly: text.utf8.count) else {
      throw HTTPTransportError(.misconfigured, "\(label) is longer than the 255 bytes that SOCKS allows")
    }
    return [length] + text.utf8
  }

  /// A reply has four fixed bytes, an address of the proxy, and a port.
  private func isReplyComplete() throws(HTTPTransportError) -> Bool {
    guard bytes.count > 4 else { return false }
    let addressLength: Int =
      switch AddressType(rawValue: bytes[3]) {
      case .ipv4: 4
      case .name: 1 + Int(bytes[4])
      case .ipv6: 16
      case nil: throw proxy.invalidAnswerError
      }
    return bytes.count == 4 + addressLength + 2
  }

  private func error(forReply code: UInt8) -> HTTPTransportError {
    switch code {
    case 1: proxy.failureToReach(tunnel.target, reason: "general failure")
    case 2: proxy.refusal(of: tunnel.target, reason: "not allowed by its rules")
    case 3: proxy.failureToReach(tunnel.target, reason: "network unreachable")
    case 4: proxy.failureToReach(tunnel.target, reason: "host unreachable")
    case 5: proxy.failureToReach(tunnel.target, reason: "the host refuses connections")
    case 6: proxy.failureToReach(tunnel.target, reason: "timed out")
    default: proxy.refusal(of: tunnel.target, reason: "SOCKS reply \(code)")
    }
  }
}
