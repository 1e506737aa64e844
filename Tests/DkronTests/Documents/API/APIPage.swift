import JoinDiscovery

/// The page `docs/api.md`, which lists the HTTP routes and the fields of all JSON output.
struct APIPage {
  let routes: [Route]
  /// The commands that print JSON, each with the object that it prints.
  let outputs: [(command: String, isArray: Bool, document: JSONDocument)]
  /// The objects in the order of their sections.
  let objects: [JSONDocument]
  /// The groups of fields that a line of the JSON log can have.
  let log: [JSONDocument] = [.logLine, .logAttempt, .logEvent]

  init() throws {
    routes = try Route.all()
    outputs = try [
      ("discover --json", false, .discovery()), ("discover --format file_sd", true, .target()),
      ("doctor --json", false, .doctorReport()), ("health", false, .health), ("join --json", false, .joinResult()),
      ("join-status --json", false, .joinStatus()), ("keys list --json", false, .keyResult()),
      ("keys install --json", false, .keyResult()), ("keys use --json", false, .keyResult()),
      ("keys remove --json", false, .keyResult()), ("members --json", true, .member()),
      ("reload --json", false, .reloadResult()), ("version --json", false, .version()),
    ]
    objects = try [
      .health, .member(), .target(), .joinStatus(), .diagnosis(), .finding(), .votes(), .doctorReport(), .discovery(),
      .joinResult(), .keyResult(), .reloadResult(), .version(), .error, .joinRequest(), .keyRequest(), .doctorRequest(),
    ]
  }

  /// An error for each field that only the code or only the page has.
  var problems: [String] { objects.flatMap(\.problems).map { "docs/api.md: \($0)" } }

  var text: String {
    let blocks = [Self.introduction] + routeBlocks + commandBlocks + objectBlocks + logBlocks
    let paragraphs = blocks.flatMap { $0.split(separator: "\n\n") }.map { paragraph in
      let isProse = !["<!--", "#", "```", "|", "- "].contains(where: paragraph.hasPrefix)
      return isProse ? String(paragraph).wrapped(to: 120).joined(separator: "\n") : String(paragraph)
    }
    return paragraphs.joined(separator: "\n\n") + "\n"
  }

  private static let introduction: String = """
    <!-- Written by `scripts/generate-docs` from the code, with the descriptions in Tests/DkronTests/Documents/API. -->

    # HTTP and JSON reference

    This page lists the agent's [HTTP routes](#routes), the [commands that print JSON](#commands), and the fields of
    their [objects](#objects) and of [the log](#the-log). You can [rely on
    them](installation.md#what-stays-compatible) when you upgrade. Later releases may add more, so let your scripts
    ignore unknown fields. Do not rely on the wording of messages.

    ```sh
    curl http://127.0.0.1:8080/v1/members
    dkron join-status --json | jq -r .phase
    ```

    On a sidecar's machine, the command is `dkron-sidecar`, the port is 8947, and `data-dir` is
    `/var/lib/dkron-sidecar`.
    """

  private var routeBlocks: [String] {
    let httpRows = routes.filter { $0.access != .socket }.map { route in
      ["`\(route.name)`", route.access.rawValue, Self.description(of: route), route.statuses]
    }
    let socketRows = routes.filter { $0.access == .socket }.map { route in
      ["`\(route.name)`", Self.description(of: route), route.statuses]
    }
    return [
      """
      ## Routes

      The agent serves these routes at `http-addr`, by default on port 8080. Each `GET` route also answers `HEAD`.
      Routes marked "allowed" are open only to this machine and to the networks in `http-allow`. Other callers get
      status 403 and \(JSONDocument.error.link). So does a local request that comes through a proxy or uses an unknown
      host name, unless `http-allow` lists its address.
      """,
      Self.table(["route", "callers", "meaning", "status"], httpRows),
      """
      `/ready` can return to 503 when a node loses all other members or its own address, or when a sidecar loses its
      Dkron. A problem such as a missing leader does not change it.

      Scripts written for Dkron's API find the usual fields in `/v1/members`. However, `/v1/leader` names no leader,
      `/v1` answers like `/health`, and Dkron's other paths do not exist.

      ### Routes on the Unix socket

      The commands reach the agent through `dkron.sock` in its `data-dir`, which only the agent's user and root can
      open. The socket serves all the routes above, and also those below, which need a writable `data-dir`. They answer
      an invalid request with status 400, and with 503 if the agent cannot serve it right now.

      ```sh
      sudo curl --unix-socket /var/lib/dkron/dkron.sock -X POST http://localhost/v1/reload
      ```
      """,
      Self.table(["route", "meaning", "status"], socketRows),
    ]
  }

  private var commandBlocks: [String] {
    let rows = outputs.map { output in
      let link = output.document.link
      return ["`dkron \(output.command)`", output.isArray ? "an array in which each element is \(link)" : link]
    }
    return [
      "## Commands",
      "These [commands](commands.md) print JSON. With `--watch`, `members` prints a new array after each change.",
      Self.table(["command", "output"], rows),
    ]
  }

  private var objectBlocks: [String] {
    let introduction = """
      ## Objects

      In the tables, `a.b` is the field `b` of the object `a`, and `a[].b` is that field in each element of the array
      `a`. `NAME` stands for any key. An optional field is omitted if it does not apply, or if its value is unknown.
      """
    return [introduction] + objects.flatMap(Self.section)
  }

  private var logBlocks: [String] {
    let textFormat = """
      ### The text format

      By default, the log is text, with fields written as `key=value`. A line has at most 400 characters: longer \
      values end in `…`, except at the level `debug`. The lines of an attempt differ from their JSON:

      - They leave out the results of the entries and seeds, whose failures have lines of their own.
      - `elapsed` and `next_attempt` are durations with a unit, such as `2.1s`.
      - `attempt` is omitted if it is 0, and `late=true` stands for the result `finished_late`.
      - `after_attempt` replaces `attempt` if the node joins between two attempts, for example because a seed has come up.
      - `peers` lists members as `name@address`. In a rejoin check, this field is called `joined`.
      - `live_members` appears only in place of `peers`, if the node has members without having joined a seed itself.
      """
    return ["## The log"] + log.flatMap(Self.section) + [textFormat]
  }

  private static func description(of route: Route) -> String {
    ([route.meaning] + route.parameters.map { "The parameter `\($0.name)` \($0.meaning)." }).joined(separator: " ")
  }

  private static func section(for document: JSONDocument) -> [String] {
    let rows = document.fields.map { field in
      let shared = document.sharedObjects[field.path] ?? document.sharedObjects["\(field.path)[]"]
      let sentences = [shared.map { "See \($0.link)." } ?? "", field.meaning].filter { !$0.isEmpty }
      return ["`\(field.path)`", field.type, sentences.joined(separator: " ")]
    }
    return ["### \(document.heading)", document.introduction, table(["field", "type", "meaning"], rows)]
  }

  private static func table(_ header: [String], _ rows: [[String]]) -> String {
    func line(_ cells: [String]) -> String { "|" + cells.map { $0.isEmpty ? " |" : " \($0) |" }.joined() }
    let rule = "|" + String(repeating: "---|", count: header.count)
    return ([line(header), rule] + rows.map(line)).joined(separator: "\n")
  }
}

extension [String] {
  /// The words as inline code in a sentence, such as "`a`, `b` or `c`".
  var asAlternatives: String {
    let words = map { "`\($0)`" }
    return words.dropLast().joined(separator: ", ") + " or " + (words.last ?? "")
  }
}
