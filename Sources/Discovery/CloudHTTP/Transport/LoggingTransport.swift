package import JoinDiscovery
import JoinPrimitives
package import Logging
import Synchronization

/// Logs each request at debug level after its response has been read: the method, the URL without its path, the
/// status, the size and the duration.
package struct LoggingTransport: HTTPTransport {
  private let transport: any HTTPTransport
  private let clock: any Clock<Duration>
  private let logger: Logger

  /// Creates a transport that logs the requests and sends them with `transport`.
  package init(_ transport: any HTTPTransport, clock: any Clock<Duration>, logger: Logger) {
    self.transport = transport
    self.clock = clock
    self.logger = logger
  }

  package func send(_ request: CloudRequest) async throws(HTTPTransportError) -> HTTPResponse {
    // The level can change while the agent runs.
    guard logger.logLevel <= .debug else { return try await transport.send(request) }
    let entry = RequestLogEntry(request, clock: clock, logger: logger)
    var response: HTTPResponse
    do {
      response = try await transport.send(request)
    } catch {
      entry.write(error.message)
      throw error
    }
    entry.setStatus(response.status)
    let body = response.body
    response.body = HTTPBody {
      var iterator = body.makeAsyncIterator()
      return {
        do {
          let chunk = try await iterator.next()
          if let chunk { entry.addBytes(chunk.count) } else { entry.write() }
          return chunk
        } catch {
          entry.write("the response is incomplete")
          throw error
        }
      }
    }
    return response
  }
}

/// The log line for one request. It is written once: at the end of the body, after an error, or when the response is
/// released.
private final class RequestLogEntry: Sendable {
  private struct State {
    var status: Int?
    var bytes = 0
    var isWritten = false
  }

  private let methodAndURL: String
  private let stopwatch: Stopwatch
  private let logger: Logger
  private let state = Mutex(State())

  init(_ request: CloudRequest, clock: any Clock<Duration>, logger: Logger) {
    methodAndURL = "\(request.method) \(request.shownURL)"
    stopwatch = .start(clock)
    self.logger = logger
  }

  deinit { write("the rest of the response was not read") }

  func setStatus(_ status: Int) { state.withLock { $0.status = status } }

  func addBytes(_ count: Int) { state.withLock { $0.bytes += count } }

  /// Writes the line, unless it has been written already.
  func write(_ remark: String? = nil) {
    let previous = state.withLock { state in
      defer { state.isWritten = true }
      return state
    }
    if previous.isWritten { return }
    let milliseconds = Int((stopwatch.elapsed / .milliseconds(1)).rounded())
    var details: [String] = []
    if let status = previous.status { details += ["\(status)", "\(previous.bytes) bytes"] }
    if let remark { details.append(remark) }
    details.append(GoDuration.format(.milliseconds(milliseconds)))
    logger.debug("\(methodAndURL): \(details.joined(separator: ", "))")
  }
}
