// The fields of the log.
extension JSONDocument {
  static let logLine: JSONDocument = .init(
    "Every line",
    """
    With `log-format: json`, the agent writes each log line to standard error as one JSON object. If a command fails \
    with that option, it writes its errors in the same way.
    """,
    fields: [
      ("time", "string", "The time in ISO 8601 format, in UTC."),
      ("level", "string", "One of `trace`, `debug`, `info`, `warn`, `error` or `fatal`."),
      ("message", "string", "The event, or the whole text of a warning that has no fields."),
    ])

  static let logAttempt: JSONDocument = .init(
    "Attempts to join",
    """
    The events `joined`, `alone` and `join failed` report an attempt, and `entries checked` reports a rejoin check \
    that has joined a member. At the level `debug`, `nothing new` reports the other checks and the repeats that the \
    log leaves out. `attempt` and `result` are always present, and the other fields are optional. Long lists are shortened.
    """,
    fields: [
      (
        "attempt", "number",
        "The number of the attempt, counted from the start or the last reload. It is 0 if another node joined this "
          + "one before its first attempt."
      ),
      (
        "result", "string",
        "One of `joined`, `alone`, `failed`, `rejoin_check` or `finished_late`. The last one reports seeds that "
          + "answered or timed out after the attempt had ended."
      ),
      (
        "repeats", "number",
        "How many times the same result has repeated. Repeated results are logged without details, and less and "
          + "less often."
      ),
      ("next_attempt_ms", "number", "The time until the next attempt."),
      (
        "elapsed_ms", "number",
        "The time that the node has needed to join, over all attempts. It counts from the start, a reload, or the loss "
          + "of all members."
      ),
      ("live_members", "number", "The number of other live members after the join."),
      ("peers", "array of objects", "The members that this node joined."),
      ("peers[].name", "string", "It is empty if the name is unknown."),
      ("peers[].address", "string", ""),
      ("entries", "array of objects", "The results of the lookups. An address appears only if its lookup fails."),
      ("entries[].entry", "string", "The entry without its secrets."),
      ("entries[].result", "string", "The result in one line."),
      ("more_entries", "number", "The number of entries that did not fit into `entries`."),
      ("outcomes", "array of objects", "The seeds, grouped by their outcome."),
      (
        "outcomes[].outcome", "string",
        "One of `joined`, `not_needed`, `this_node`, `waiting_for_join_port`, `dialing`, `not_dialed`, `timed_out`, "
          + "`refused` or `failed`."
      ),
      ("outcomes[].count", "number", "The number of seeds."),
      ("outcomes[].seeds", "array of strings", "Some of their addresses, for `timed_out`, `refused` and `failed`."),
      ("outcomes[].reason", "string", "The cause, for `failed`."),
      ("hint", "string", "The suggested remedy."),
    ])

  static let logEvent: JSONDocument = .init(
    "Other events",
    """
    Each of the other events has a few of these fields. Most numbers in them are strings. \
    [How joining works](retry-join.md#the-log) lists the events that say why an attempt has failed.
    """,
    fields: [
      ("action", "string", "The action of a key request."),
      ("address", "string", "The address of the member, server or socket that the event is about."),
      ("advertised", "string", "The address that this node advertises."),
      ("cause", "string", "Why something has failed or was rejected."),
      ("changed", "string", "The options that have changed."),
      ("config", "string", "The configuration file with which the agent started."),
      (
        "count", "string or number",
        "How often the event has occurred, or how many seeds or peers it is about. It is a number only when it counts "
          + "dropped log lines."
      ),
      ("detail", "string", "The first entry, seed or member that has a problem, with its cause."),
      ("encryption", "string", "The cipher for gossip, or `off`."),
      ("entry", "string", "The entry without its secrets."),
      ("error", "string", "An error that a library has attached to the event."),
      ("exit_after", "string", "The time until a sidecar without a network exits."),
      ("file", "string", "The path of the file that the event is about."),
      ("first", "string", "The lowest address among the seeds that have failed for one cause."),
      ("from", "string", "The sender of a rejected message, or this node's former address."),
      ("hint", "string", "What to do about the event."),
      ("id", "string", "The ID of a gossip key, which does not reveal the key."),
      ("incarnation", "string", "The incarnation number with which this node has refuted a suspicion."),
      ("kind", "string", "The `kind` of [a finding](#a-finding), in `problem began` and `problem ended`."),
      ("marked_as_left", "string", "The failed members that a worker gives up when it follows new servers."),
      ("members", "string", "The number of members that a Serf agent lists."),
      ("membership", "string", "It is `stub` in events of that membership."),
      ("name", "string", "The name of the member or tag that the event is about."),
      ("next_attempt", "string", "The time until the agent tries again, such as `2s`."),
      ("next_lookup", "string", "The time until a paused entry is looked up again."),
      ("other", "string", "The second address in a name conflict."),
      ("other_live_members", "string", "The number of other live members."),
      ("overridden", "string", "The keys of the file that a flag or a variable overrides."),
      ("peers", "string", "The member that this node joined between two attempts."),
      ("reporter", "string", "The member that has suspected this node."),
      ("result", "string", "The result of a lookup, a seed or a manual join, in words."),
      ("rule", "string", "The rule that decided whether to join a seed."),
      ("seconds", "string", "How long a problem has lasted."),
      ("seed", "string", "The address of a seed."),
      ("seeds", "string", "The first addresses that a lookup has found, separated by commas."),
      ("server", "string", "The name of a server that did not answer."),
      ("settings", "string", "The options whose new value needs a restart."),
      ("socket", "string", "The socket that has closed, or cannot be opened."),
      ("timeout", "string", "The time limit of a lookup or a leave, such as `30s`."),
      ("to", "string", "The recipient of a message that could not be sent, or this node's new address."),
      ("version", "string", "The version of the agent."),
      ("votes", "string", "The votes for this node in a name conflict, such as `1 of 4`."),
    ])
}
