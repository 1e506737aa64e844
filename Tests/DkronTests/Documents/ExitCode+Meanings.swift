@testable import DkronAgent

extension ExitCode {
  /// When a command ends with this code, in Markdown. The manual page and `docs/commands.md` show these texts.
  var meanings: [String] {
    switch self {
    case .success: ["success, even if `discover` finds nothing, except with `--format ip`"]
    case .notJoined:
      [
        "`agent`: the last allowed attempt to join has failed; `join-status`: not ready yet; `join`: joined no member",
        "`doctor`: there is a problem, which may be in the configuration",
        "`ok-to-stop`: Dkron may not be stopped yet",
      ]
    case .gaveUp: ["`join-status`: the agent has given up joining"]
    case .usage: ["unknown flag or subcommand"]
    case .unavailable:
      [
        "no agent answers, or [there are several](configuration.md#which-agent-a-command-reaches) and you name none",
        "`agent`: the configured `http-addr` cannot be used",
        "`discover`: a lookup failed or is incomplete; with `--allow-partial`, only if nothing was found",
        "`discover --probe`: no address answers",
        "`force-leave`: a member is unknown or still alive, or a sidecar cannot remove it",
        "`force-leave --prune`: a sidecar does not prune a Dkron server, which would keep its vote",
        "`join`: a lookup failed and nothing was found",
        "`keys`: a member has not carried out the change",
        "`leave`: the leave timed out",
        "`members --watch`: the agent has stopped",
        "`ok-to-stop`: the votes cannot be read",
      ]
    case .software: ["a bug in `dkron`; please report it"]
    case .temporary:
      [
        "a temporary problem, for example no network address yet, or a `bind-addr` or `data-dir` in use; try again later",
        "too few [descriptors or threads](limits.md#descriptors-and-threads) to start",
        "`agent`: a sidecar [has lost its network](compose.md#if-the-network-is-lost)",
      ]
    case .configuration: ["an invalid option, key or entry", "`reload`: the agent has refused the configuration"]
    }
  }
}
