import JoinDiscovery
import JoinPrimitives

/// Asks an HTTP proxy for a tunnel with the CONNECT method (RFC 9110, section 9.3.6).
struct ConnectHandshake: TunnelHandshake {
  /// The maximum size of the proxy's status line and headers, in bytes.
  private static let headLimit: Int = 64 << 10

  private let tunnel: Tunnel
  /// The answer of the proxy so far, without carriage returns.
  private var head: [UInt8] = []

  init(_ tunnel: Tunnel) {
    self.tunnel = tunnel
  }

  var greeting: [UInt8] {
    var lines: [String] = [
      "CONNECT \(tunnel.target) HTTP/1.1", "Host: \(tunnel.target)", "User-Agent: \(OutgoingRequest.userAgent)",
    ]
    if let login = tunnel.proxy.basicCredentials { lines.append("Proxy-Authorization: Basic \(login.reveal())") }
    return Array("\(lines.joined(separator: "\r\n"))\r\n\r\n".utf8)
  }

  mutating func receive(_ byte: UInt8) throws(HTTPTransportError) -> TunnelStep {
    let newline = UInt8(ascii: "\n")
    if byte == newline, head.last == newline {
      try checkStatus(of: exchange(&head, with: []))
      return .open
    }
    guard head.count < Self.headLimit else { throw tunnel.proxy.invalidAnswerError }
    if byte != UInt8(ascii: "\r") { head.append(byte) }
    return .wait
  }

  private func checkStatus(of head: [UInt8]) throws(HTTPTransportError) {
    let words: [Substring] = String(decoding: head.prefix(32), as: UTF8.self).split(whereSeparator: \.isWhitespace)
    guard words.count > 1, words[0].hasPrefix("HTTP/1."), let status = UInt(words[1]) else {
      throw tunnel.proxy.invalidAnswerError
    }
    guard (200..<300).contains(status) else { throw tunnel.proxy.error(status: status, for: tunnel.target) }
  }
}
