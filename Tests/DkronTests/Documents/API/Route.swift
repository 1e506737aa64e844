/// An HTTP route of the agent, as `docs/api.md` describes it. `APIPageTests` compares the routes with the source code.
struct Route: Sendable {
  /// Who may call a route.
  enum Access: String, Sendable {
    case anyone
    /// This machine, and the networks in `http-allow`.
    case allowed
    /// Only callers of the Unix socket.
    case socket
  }

  /// The method and the path, such as `GET /health`. `:name` stands for one part of the path.
  let name: String
  let access: Access
  let meaning: String
  /// The meaning of each query parameter.
  let parameters: [(name: String, meaning: String)]
  /// The status codes, with the cases in which they occur.
  let statuses: String
  /// The JSON object in a successful response, or its elements if the response is an array; nil if it is not JSON.
  let response: JSONDocument?

  private init(
    _ name: String, _ access: Access, _ meaning: String, parameters: [(name: String, meaning: String)] = [],
    statuses: String = "200", response: JSONDocument? = nil
  ) {
    self.name = name
    self.access = access
    self.meaning = meaning
    self.parameters = parameters
    self.statuses = statuses
    self.response = response
  }

  /// Returns all routes in the order of the page.
  static func all() throws -> [Route] { try healthChecks() + clusterRoutes() + commandRoutes() }

  private static func healthChecks() -> [Route] {
    [
      Route(
        "GET /health", .anyone, "Returns \(JSONDocument.health.link) while the agent runs.", response: .health),
      Route(
        "GET /ready", .anyone,
        "Returns \(JSONDocument.health.link), and shows whether the node is [ready](monitoring.md#health-checks).",
        statuses: "200; 503 if the node is not ready", response: .health),
      Route(
        "GET /metrics", .anyone, "Returns the [metrics](monitoring.md) in Prometheus's text format.",
        statuses: "200; 404 until you set `enable-prometheus`"),
      Route("GET /v1", .anyone, "Answers like `/health`, for health checks written for Dkron.", response: .health),
      Route(
        "GET /v1/leader", .anyone, "Answers like `/ready`, for Dkron's Helm chart. It names no leader.",
        statuses: "200; 503 if the node is not ready, or if it has Dkron's option `server` in a cluster with real "
          + "Dkron servers",
        response: .health),
    ]
  }

  private static func clusterRoutes() throws -> [Route] {
    let (member, status, target) = try (JSONDocument.member(), JSONDocument.joinStatus(), JSONDocument.target())
    return [
      Route("GET /", .allowed, "Returns the status page for browsers."),
      Route(
        "GET /v1/members", .allowed,
        "Returns an array in which each element is \(member.link). The header `X-Total-Count` has its length.",
        statuses: "200; 503 if the members cannot be listed", response: member),
      Route("GET /v1/join", .allowed, "Returns \(status.link), which includes the diagnosis.", response: status),
      Route(
        "GET /v1/sd", .allowed, "Returns an array with \(target.link) for each live member, for Prometheus.",
        parameters: [
          ("port", "sets the targets' port, which is by default the one that you called; the socket requires it"),
          ("failed", "adds the failed members if it is `true`"),
        ],
        statuses: "200; 400 for an invalid port; 503 if the node is not ready, or the members cannot be listed",
        response: target),
    ]
  }

  private static func commandRoutes() throws -> [Route] {
    let (join, keys) = try (JSONDocument.joinResult(), JSONDocument.keyResult())
    let (reload, report) = try (JSONDocument.reloadResult(), JSONDocument.doctorReport())
    return try [
      Route(
        "POST /v1/join", .socket, "Takes \(JSONDocument.joinRequest().link), and returns \(join.link).",
        statuses: "200, even if no member was joined", response: join),
      Route(
        "POST /v1/leave", .socket, "Leaves the cluster, and stops the agent.",
        statuses: "204; 409 if the leave timed out"),
      Route(
        "POST /v1/force-leave/:name", .socket, "Marks the failed member with this percent-encoded name as left.",
        parameters: [("prune", "also removes it from the list if it is `true`")],
        statuses: "204; 409 if the member is unknown or alive, or a sidecar refuses"),
      Route(
        "POST /v1/reload", .socket, "Reloads the configuration, and returns \(reload.link).",
        statuses: "200, even if the configuration is refused", response: reload),
      Route(
        "POST /v1/keys", .socket, "Takes \(JSONDocument.keyRequest().link), and returns \(keys.link).",
        statuses: "200, even if a member reports an error; 409 if the change could cut off members", response: keys),
      Route(
        "POST /v1/doctor", .socket, "Takes \(JSONDocument.doctorRequest().link), and returns \(report.link).",
        statuses: "200, even if there are problems", response: report),
      Route(
        "GET /v1/monitor", .socket, "Streams the latest log lines, and then all new ones, as text.",
        parameters: [("level", "replaces the agent's `log-level`")]),
    ]
  }
}
