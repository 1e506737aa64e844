internal import JoinDiscovery
package import JoinPrimitives
package import LocalSystem
internal import Synchronization

/// A DNS client that finds records in a table instead of sending queries.
package final class ScriptedDNSClient: DNSClient {
  private let responses: [String: [String]]
  private let failure: NameResolutionError.Reason
  private let multicastResponses: [[String]]?
  private let log = Mutex<[(question: DNSQuestion, server: HostPort?)]>([])

  /// Creates a client with the records in the response to each question, written as in a zone file:
  /// `["db.example A": ["db.example CNAME a.example", "a.example A 10.0.0.1"]]`. Other questions fail with `failure`.
  /// A multicast query gets all `multicastResponses`, or fails if they are nil.
  package init(
    _ responses: [String: [String]] = [:], failure: NameResolutionError.Reason = .notFound,
    multicastResponses: [[String]]? = nil
  ) {
    self.responses = responses
    self.failure = failure
    self.multicastResponses = multicastResponses
  }

  /// All questions so far, with the name server that was asked.
  package var questions: [(question: DNSQuestion, server: HostPort?)] { log.withLock { $0 } }

  package func records(
    for question: DNSQuestion, from server: HostPort?, timeout: Duration
  ) async throws(NameResolutionError) -> [DNSRecord] {
    log.withLock { $0.append((question, server)) }
    let type = "\(question.type)".uppercased()
    guard let records = responses["\(question.name) \(type)"] else {
      throw NameResolutionError(name: "\(question.name)", reason: failure)
    }
    return records.compactMap { DNSRecord(parsing: $0) }
  }

  package func multicast(
    _ questions: [DNSQuestion], for duration: Duration, receive: ([[DNSRecord]]) async -> [DNSQuestion]?
  ) async throws(NameResolutionError) {
    log.withLock { $0 += questions.map { ($0, nil) } }
    guard let multicastResponses else { throw NameResolutionError(name: "\(questions[0].name)", reason: failure) }
    for records in multicastResponses {
      guard let furtherQuestions = await receive([records.compactMap { DNSRecord(parsing: $0) }]) else { return }
      log.withLock { $0 += furtherQuestions.map { ($0, nil) } }
    }
  }
}

extension DNSRecord {
  /// Parses a record in the form `NAME TYPE CONTENT` of a zone file; nil if it is invalid.
  package init?(parsing text: String) {
    let words = text.split(separator: " ").map(String.init)
    guard words.count > 2, let name = DNSName(words[0]), let last = words.last else { return nil }
    let target = DNSName(labels: last.split(separator: ".").map(String.init))
    let numbers = words[2...].compactMap { UInt16($0) }
    switch words[1] {
    case "A", "AAAA":
      guard let address = IPAddress(last) else { return nil }
      self.init(name, .address(address))
    case "CNAME": self.init(name, .alias(target))
    case "PTR": self.init(name, .pointer(target))
    case "SRV" where numbers.count == 3:
      self.init(name, .service(target: target, port: numbers[2], priority: numbers[0], weight: numbers[1]))
    default: return nil
    }
  }
}
