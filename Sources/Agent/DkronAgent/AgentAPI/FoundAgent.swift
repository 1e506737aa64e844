/// An agent on this machine that a command may mean, even if it has ended.
struct FoundAgent: Sendable, Equatable {
  enum Place: Sendable {
    /// The agent's data folder is the default one in the current folder, or the current folder itself.
    case currentFolder
    /// The agent's data folder is that of the systemd service.
    case service
    case elsewhere
  }

  enum State: Sendable, Equatable {
    case running
    /// The agent has ended. It no longer counts once the user has deleted `remains`: its data folder, or only its lock
    /// file if the folder also has other files.
    case ended(remains: String)
    /// This user may not ask the agent, or may not even see whether there is one.
    case denied
  }

  /// A path that leads from this process to the agent's data folder.
  var folder: String
  var place: Place = .elsewhere
  var state: State = .running
  /// The ID of its process; nil if this process cannot see it.
  var processID: Int32?
  /// Whether it belongs to another user, and its folder is neither that of the service nor one that the settings give.
  var isForeign: Bool = false
  /// Whether it runs with the file of the command's `--config`.
  var runsWithFile: Bool = false
  /// Whether it runs in another network namespace, as in a container.
  var hasOtherNetwork: Bool = false

  var hasEnded: Bool { if case .ended = state { true } else { false } }
}
