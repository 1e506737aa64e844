internal import Hummingbird
internal import JoinMembership
internal import JoinPrimitives

/// The requests for lists of members.
extension StatusServer {
  func addMemberLists(to router: RouterGroup<StatusContext>) {
    let lists = MemberLists { [source] in
      do {
        return try await source.members()
      } catch let error as MembershipError {
        throw HTTPError(.serviceUnavailable, message: error.description)
      }
    }
    router.get("v1/members") { [connections] _, context in
      let list = try await Self.explainingStop { try await lists.members { connections.hasClient(context.channel) } }
      var response = Self.response(json: list.json)
      if let name = HTTPFields.Element.Name("X-Total-Count") { response.headers[name] = "\(list.count)" }
      return response
    }
    router.get("v1/sd") { [source, connections] request, context in
      let text = request.uri.queryParameters["port"]
      guard let port = text.map({ UInt16($0) }) ?? context.localPort.flatMap(UInt16.init), port > 0 else {
        throw HTTPError(.badRequest, message: "invalid or missing port; add ?port=9100, for example")
      }
      // After an error, Prometheus keeps the last list. So it still monitors all members if this node is cut off.
      guard await source.joinStatus().isReady else {
        let message = "this node is not ready; \(SuggestedCommand.text("join-status")) shows the cause"
        throw HTTPError(.serviceUnavailable, message: message)
      }
      // With failed members, Prometheus notices that their programs do not answer.
      let states: Set<Member.Status> = request.uri.queryParameters["failed"] == "true" ? [.alive, .failed] : [.alive]
      let list = try await Self.explainingStop {
        try await lists.targets(at: port, in: states) { connections.hasClient(context.channel) }
      }
      return Self.response(json: list.json)
    }
  }

  /// Returns a list. If its work is stopped, throws an error for a client that may still be reading.
  private static func explainingStop(_ body: () async throws -> MemberLists.List) async throws -> MemberLists.List {
    do {
      return try await body()
    } catch is CancellationError {
      let message =
        "cannot finish the list: your side of the connection is closed, or the agent is stopping; keep the connection "
        + "open until the response arrives"
      throw HTTPError(.serviceUnavailable, message: message)
    }
  }
}
