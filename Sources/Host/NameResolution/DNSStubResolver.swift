package import JoinPrimitives
package import LocalSystem
internal import NIOCore

/// Sends queries to the name servers of this machine over UDP, and over TCP if a response is too long.
package struct DNSStubResolver: DNSClient {
  private let files: any FileSystem

  /// Creates a resolver. It reads `/etc/resolv.conf` for each query, so that changes apply at once.
  package init(files: any FileSystem) {
    self.files = files
  }

  /// Returns the records in the response of the first name server that answers.
  package func records(
    for question: DNSQuestion, from server: HostPort?, timeout: Duration
  ) async throws(NameResolutionError) -> [DNSRecord] {
    let deadline = NIODeadline.now() + TimeAmount(timeout)
    do throws(NameResolutionError.Reason) {
      let configuration =
        if let server { ResolverConfiguration(server: server) } else { try await systemConfiguration(timeout: timeout) }
      var failure = NameResolutionError.Reason.notFound
      for name in configuration.candidates(for: question.name) {
        do throws(NameResolutionError.Reason) {
          return try await records(for: DNSQuestion(name, question.type), using: configuration, until: deadline)
        } catch {
          switch error {
          case .notFound: continue
          // The name servers may fail for one domain only.
          case .failed: failure = error
          case .timedOut, .busy, .cancelled: throw error
          }
        }
      }
      throw failure
    } catch {
      throw NameResolutionError(name: "\(question.name)", reason: error)
    }
  }

  /// Asks the name servers in turn until one answers.
  private func records(
    for question: DNSQuestion, using configuration: ResolverConfiguration, until deadline: NIODeadline
  ) async throws(NameResolutionError.Reason) -> [DNSRecord] {
    var failure = NameResolutionError.Reason.timedOut
    for attempt in 1...configuration.attempts {
      for server in configuration.servers where NIODeadline.now() < deadline {
        let exchange = DNSExchange(
          question, server: server, deadline: min(deadline, .now() + TimeAmount(configuration.timeout)),
          // Some old servers and firewalls accept only queries without EDNS.
          usesEDNS: attempt == 1)
        do throws(NameResolutionError.Reason) {
          return try await exchange.records()
        } catch {
          if error == .notFound || error == .cancelled { throw error }
          failure = error
        }
      }
    }
    throw failure
  }

  private func systemConfiguration(
    timeout: Duration
  ) async throws(NameResolutionError.Reason) -> ResolverConfiguration {
    do throws(FileError) {
      let bytes = try await BlockingExecutor.run { () throws(FileError) in
        try InterruptibleFileSystem(files, timeout: timeout).read("/etc/resolv.conf", limit: 1 << 20)
      }
      return ResolverConfiguration(parsing: String(decoding: bytes, as: UTF8.self))
    } catch {
      if Task.isCancelled { throw .cancelled }
      guard error.reason == .notFound else { throw .failed("\(error)") }
      return ResolverConfiguration(parsing: "")
    }
  }
}
