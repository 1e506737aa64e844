internal import NIOCore
internal import NIOPosix

extension DNSStubResolver {
  enum MulticastEvent {
    case response([DNSRecord])
    /// The end of an interval in which responses were collected.
    case tick
  }

  /// How long responses are collected. Machines wait up to 120 ms before they answer (RFC 6762, section 6).
  private static let interval = TimeAmount.milliseconds(500)

  /// Sends the questions through all network interfaces (RFC 6762, section 5.2).
  package func multicast(
    _ questions: [DNSQuestion], for duration: Duration, receive: ([[DNSRecord]]) async -> [DNSQuestion]?
  ) async throws(NameResolutionError) {
    let name: String = questions.map { "\($0.name)" }.joined(separator: ", ")
    guard let turn = await turns.take() else { throw NameResolutionError(name: name, reason: .cancelled) }
    defer { withExtendedLifetime(turn) {} }
    let (events, continuation) = AsyncStream.makeStream(
      of: MulticastEvent.self, bufferingPolicy: .bufferingNewest(1024))
    let eventLoop = MultiThreadedEventLoopGroup.singleton.any()
    let end = eventLoop.scheduleTask(in: TimeAmount(duration)) { continuation.finish() }
    let ticks = eventLoop.scheduleRepeatedTask(initialDelay: Self.interval, delay: Self.interval) { _ in
      continuation.yield(.tick)
    }
    defer {
      end.cancel()
      ticks.cancel()
    }
    do throws(NameResolutionError.Reason) {
      let sockets = try await MulticastSockets.open(on: MulticastSockets.devices()) {
        continuation.yield(.response($0))
      }
      do throws(NameResolutionError.Reason) {
        try await Self.ask(questions, events: events, send: sockets.send, receive: receive)
      } catch {
        await sockets.close()
        throw error
      }
      await sockets.close()
    } catch {
      throw NameResolutionError(name: name, reason: error)
    }
  }

  /// Sends all questions, and passes the responses to `receive`. Returns when `events` ends or `receive` returns nil.
  static func ask(
    _ questions: [DNSQuestion], events: AsyncStream<MulticastEvent>,
    send: (_ question: DNSQuestion, _ asksForUnicast: Bool) async throws(NameResolutionError.Reason) -> Void,
    receive: ([[DNSRecord]]) async -> [DNSQuestion]?
  ) async throws(NameResolutionError.Reason) {
    for question in questions { try await send(question, true) }
    var furtherQuestions: [DNSQuestion] = []
    /// The number of ticks since each question was first sent.
    var ages = Dictionary(questions.map { ($0, 0) }) { first, _ in first }
    var responses: [[DNSRecord]] = []
    for await event in events {
      // After cancellation, the stream still returns the events in its buffer.
      if Task.isCancelled { break }
      if case .response(let records) = event {
        responses.append(records)
        continue
      }
      if !responses.isEmpty {
        guard let openQuestions = await receive(responses) else { return }
        furtherQuestions = openQuestions
        responses = []
      }
      // Several service instances on one host lead to the same question.
      for question in Set(questions + furtherQuestions) {
        let age = ages[question].map { $0 + 1 } ?? 0
        ages[question] = age
        // Packets can be lost, so each question is repeated after 1 s and 3 s.
        if [0, 2, 6].contains(age) { try? await send(question, age == 0) }
      }
    }
    if Task.isCancelled { throw .cancelled }
    if !responses.isEmpty { _ = await receive(responses) }
  }
}
