import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOHTTP1
import NIOSSL

/// Refuses to send a request if the certificate of the server names the address of the connection, but not the host.
///
/// NIOSSL accepts such a certificate. So a name server could lead any host to a machine that has one for its address.
final class HostNameHandler: ChannelOutboundHandler {
  typealias OutboundIn = HTTPClientRequestPart
  typealias OutboundOut = HTTPClientRequestPart

  private let certificate: Certificate
  /// The name that the certificate must have; nil for the one in the header `Host`.
  private let name: String?
  private var isChecked: Bool = false

  private init(certificate: Certificate, name: String?) {
    self.certificate = certificate
    self.name = name
  }

  /// Adds a handler to a connection after its handshake, if the certificate has the address.
  static func install(on channel: any Channel, name: String?) -> EventLoopFuture<Void> {
    channel.eventLoop.makeCompletedFuture {
      let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline.syncOperations
      guard let der = try pipeline.nioSSL_peerCertificate()?.toDERBytes(),
        let address = channel.remoteAddress?.ipAddress.flatMap({ IPAddress($0) }),
        // 0x87 is the tag of an address among the names of a certificate.
        der.contains([0x87, UInt8(address.bytes.count)] + address.bytes)
      else { return }
      let encoder: HTTPRequestEncoder = try pipeline.handler(type: HTTPRequestEncoder.self)
      try pipeline.addHandler(
        HostNameHandler(certificate: Certificate(der: der), name: name), position: .after(encoder))
    }
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    if !isChecked, case .head(let head) = unwrapOutboundIn(data) {
      let authority: String = head.headers.first(name: "Host") ?? ""
      let name: String = name ?? URLParts.parseHostAndPort(authority[...])?.host ?? ""
      // No name server decides about `localhost`.
      isChecked = IPAddress(name) != nil || name == "localhost" || certificate.isValid(forHost: name)
      if !isChecked {
        context.fireErrorCaught(
          HTTPTransportError(.tls, "\(authority) has a certificate for another host name", cause: .otherHostName))
        context.close(promise: nil)
      }
    }
    if isChecked { context.write(data, promise: promise) } else { promise?.fail(ChannelError.ioOnClosedChannel) }
  }
}
