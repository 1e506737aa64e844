internal import FoundationEssentials
internal import Hummingbird
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore
internal import ServiceLifecycle

/// The requests of commands that change the cluster or the agent, or that read its log.
extension StatusServer {
  func addCommands(to router: Router<StatusContext>) {
    router.post("v1/force-leave/:name") { [source] request, context in
      guard let name = PercentEncoding.decode(try context.parameters.require("name")) else {
        throw HTTPError(.badRequest, message: "the name is invalid; percent-encode it as UTF-8")
      }
      return try await Self.translatingErrors {
        try await source.forceLeave(name, prune: request.uri.queryParameters["prune"] == "true")
        return Response(status: .noContent)
      }
    }
    router.post("v1/leave") { [source] _, _ in
      try await Self.translatingErrors {
        try await source.leave()
        return Response(status: .noContent)
      }
    }
    if let reload {
      router.post("v1/reload") { _, _ in try await Self.translatingErrors { try Self.json(try await reload()) } }
    }
    router.post("v1/join") { [source] request, _ in
      let join = try await Self.decode(JoinRequest.self, from: request, example: #"{"entries": ["10.0.0.5"]}"#)
      guard (1...JoinRequest.entryLimit).contains(join.entries.count) else {
        throw HTTPError(.badRequest, message: JoinRequest.countError)
      }
      guard (1...JoinRequest.maximumMilliseconds).contains(join.milliseconds ?? 1) else {
        throw HTTPError(.badRequest, message: "invalid timeout_ms; use 1 to \(JoinRequest.maximumMilliseconds)")
      }
      return try await Self.translatingErrors { try Self.json(try await source.join(join)) }
    }
    router.post("v1/keys") { [source] request, _ in
      let keys = try await Self.decode(KeyRequest.self, from: request, example: #"{"action": "list"}"#)
      return try await Self.translatingErrors { try Self.json(try await source.changeKeys(keys)) }
    }
    router.post("v1/doctor") { [source] request, _ in
      // The tests can take minutes, so they end with the command or the agent.
      try await request.body.consumeWithCancellationOnInboundClose { body in
        let doctor = try await Self.decode(
          DoctorRequest.self, from: Request(head: request.head, body: body), example: "it with the command doctor")
        return try await cancelWhenGracefulShutdown {
          try await Self.translatingErrors { try Self.json(try await source.diagnose(doctor)) }
        }
      }
    }
    router.get("v1/monitor") { [source, connections] request, _ in
      guard let stream = ConnectionTable.Stream(in: connections) else {
        throw HTTPError(
          .serviceUnavailable, message: "\(connections.limit / 2) monitors are running; end one of them")
      }
      let level = request.uri.queryParameters["level"].map(String.init)
      let lines = try await Self.translatingErrors { try source.logLines(from: level) }
      let body = ResponseBody { writer in
        defer { withExtendedLifetime(stream) {} }
        try await request.body.consumeWithCancellationOnInboundClose { _ in
          try await lines.forEach { try await writer.write(ByteBuffer(string: $0)) }
        }
        try await writer.finish(nil)
      }
      return Response(status: .ok, headers: [.contentType: "text/plain; charset=utf-8"], body: body)
    }
  }

  private static func decode<Document: Decodable>(
    _ type: Document.Type, from request: Request, example: String
  ) async throws -> Document {
    let body = try await request.body.collect(upTo: 1 << 20)
    guard let document = try? JSONDecoder().decode(type, from: Data(body.readableBytesView)) else {
      throw HTTPError(.badRequest, message: "the body is invalid; send \(example)")
    }
    return document
  }

  /// Returns the result of `body`, and throws its errors as HTTP errors.
  private static func translatingErrors<Result>(_ body: () async throws -> Result) async throws -> Result {
    do {
      return try await body()
    } catch let error as MembershipError {
      throw HTTPError(.conflict, message: error.description)
    } catch RequestRejection.invalid(let message) {
      throw HTTPError(.badRequest, message: message)
    } catch RequestRejection.busy(let message) {
      throw HTTPError(.serviceUnavailable, message: message)
    }
  }
}
