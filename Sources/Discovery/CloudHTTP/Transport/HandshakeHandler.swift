import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem
import NIOCore
import NIOSSL
import NIOTLS

/// Follows the TLS handshake of one connection: has the certificates verified, and says why it failed.
final class HandshakeHandler: ChannelInboundHandler {
  typealias InboundIn = NIOAny

  private let connector: TLSConnector
  private let onSuccess: () -> Void
  private var context: ChannelHandlerContext?
  private var verification: Task<Void, Never>?
  /// The first error. Of refused certificates, NIOSSL reports only that they were refused.
  private var failure: (any Error)?

  init(for connector: TLSConnector, onSuccess: @escaping () -> Void) {
    self.connector = connector
    self.onSuccess = onSuccess
  }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    verification.take()?.cancel()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard case TLSUserEvent.handshakeCompleted = event else { return context.fireUserInboundEventTriggered(event) }
    // The event is not passed on, so that the handshake with a proxy never counts as that with the host.
    onSuccess()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // Many servers close without the last message of TLS. As for curl and Go, HTTP decides whether the body is whole.
    if failure == nil, error as? NIOSSLError == .uncleanShutdown { return }
    let isOfTLS: Bool = error is NIOSSLError || error is BoringSSLError
    let first: any Error = failure ?? (isOfTLS ? TLSErrors.translate(error, of: connector.peer) : error)
    failure = first
    context.fireErrorCaught(first)
  }

  /// Verifies the certificates on another thread, since that reads files.
  func verify(_ chain: [NIOSSLCertificate], verdict: EventLoopPromise<NIOSSLVerificationResult>) {
    // For an insecure connection, BoringSSL ignores the verdict.
    guard let context, let verifier = connector.verifier else { return verdict.succeed(.failed) }
    let result: EventLoopPromise<Void> = context.eventLoop.makePromise()
    result.futureResult.assumeIsolated().whenComplete { [self] result in
      switch result {
      case .success: verdict.succeed(.certificateVerified)
      case .failure(let error):
        failure = error
        verdict.succeed(.failed)
      }
    }
    verification = Task(executorPreference: BlockingExecutor.shared) { [peer = connector.peer] in
      result.completeWith(Result { try verifier.verify(chain.map { Certificate(der: try $0.toDERBytes()) }, of: peer) })
    }
  }
}
