import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import NIOCore
import NIOPosix
import NIOSSL

/// The certificates of a server, to explain why they were refused. NIOSSL reports only that they were.
struct ServerCertificates: Sendable {
  /// The certificate of the server, then those of its issuers.
  let chain: [NIOSSLCertificate]

  /// Begins a handshake, and ends it as soon as the certificates arrive; nil if they do not arrive in time.
  static func fetch(from url: URLParts, serverName: String?, timeout: Duration) async -> ServerCertificates? {
    var configuration: TLSConfiguration = .makeClientConfiguration()
    configuration.trustRoots = .certificates([])
    guard let context = try? NIOSSLContext(configuration: configuration) else { return nil }
    let name: String = serverName ?? url.host
    let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.any()
    let result: EventLoopPromise<[NIOSSLCertificate]> = loop.makePromise()
    let timer: Scheduled<Void> = loop.scheduleTask(in: TimeAmount(timeout)) { result.succeed([]) }
    result.futureResult.whenComplete { _ in timer.cancel() }
    let bootstrap: ClientBootstrap = ClientBootstrap(group: loop).connectTimeout(TimeAmount(timeout))
    bootstrap.channelInitializer { channel in
      result.futureResult.whenComplete { _ in channel.close(promise: nil) }
      return channel.eventLoop.makeCompletedFuture {
        let handler: NIOSSLClientHandler = try NIOSSLClientHandler(
          context: context, serverHostname: IPAddress(name) == nil ? name : nil,
          customVerificationCallback: { chain, verdict in
            verdict.succeed(.failed)
            result.succeed(chain)
          })
        try channel.pipeline.syncOperations.addHandler(handler)
      }
    }.connect(host: url.hostToResolve, port: Int(url.port)).flatMap(\.closeFuture).whenComplete { _ in
      result.succeed([])
    }
    let chain: [NIOSSLCertificate]? = await withTaskCancellationHandler {
      try? await result.futureResult.get()
    } onCancel: {
      result.succeed([])
    }
    return chain.flatMap { $0.isEmpty ? nil : ServerCertificates(chain: $0) }
  }

  /// Returns the error with the dates, the issuer or the names that have caused it.
  func explain(_ error: HTTPTransportError, host: String, now: Date = SystemWallClock().now) -> HTTPTransportError {
    func failure(_ problem: String, _ cause: HTTPTransportError.Cause) -> HTTPTransportError {
      HTTPTransportError(.tls, "\(host) has a certificate \(problem)", cause: cause)
    }
    let certificates: [Certificate] = chain.map { Certificate(der: (try? $0.toDERBytes()) ?? []) }
    if error.cause == .otherHostName {
      let names: String = UntrustedText.excerpt(certificates[0].hostNames.joined(separator: ", "))
      return failure("for another host name\(names.isEmpty ? "" : ": \(names)")", .otherHostName)
    }
    for (index, certificate) in chain.enumerated() {
      let start: Date = Date(timeIntervalSince1970: Double(certificate.notValidBefore))
      let end: Date = Date(timeIntervalSince1970: Double(certificate.notValidAfter))
      let subject: String = index == 0 ? "that" : "from an issuer whose certificate"
      if now < start { return failure("\(subject) is not valid before \(start.formatted(.iso8601))", .expired) }
      if now > end { return failure("\(subject) has expired on \(end.formatted(.iso8601))", .expired) }
    }
    let issuer: String = UntrustedText.excerpt((certificates.last?.issuer ?? []).joined(separator: ", "))
    return failure("that is not trusted: its chain ends at the unknown issuer '\(issuer)'", .untrustedIssuer)
  }
}
