/// An agent on this machine that a command may mean.
package struct RunningAgent: Sendable, Equatable {
  /// How a command has found an agent.
  package enum Place: Sendable {
    /// The agent's data folder is in the current folder.
    case currentFolder
    /// The agent's data folder is that of the systemd service.
    case service
    /// The agent is among the processes of this user.
    case elsewhere
  }

  /// The path of its data folder.
  package let dataDirectory: String
  package let place: Place
  /// The ID of its process; nil if this process cannot see it.
  package let processID: Int32?
  /// Whether it runs with the file that the command asks for; nil if that is unknown. If the command asks for no
  /// file, every agent fits.
  package let fitsFile: Bool?
  /// Whether its data folder was removed, and the socket with it.
  package let hasLostFolder: Bool
}

/// What an agent that has ended may have left in its data folder, from the weakest sign to the strongest.
package enum AgentRemains: Sendable, Comparable {
  /// The folder is missing, is in use, or has only the files of another program, such as Dkron's scheduler.
  case nothing
  /// The folder is empty, as that of an agent that could not write to it.
  case emptyFolder
  /// An agent has written to the folder, or this user may not look into it.
  case data
  /// The folder also has the socket, which only a crash leaves behind.
  case socket
}
