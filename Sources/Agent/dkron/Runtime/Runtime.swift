import ArgumentParser
import DkronAgent
import LocalSystem
import NIOCore
import NIOPosix

/// Checks that the process can get the descriptors and threads that it needs, and sets up the event loops.
///
/// Dispatch and SwiftNIO trap or stall if the system refuses them one. These are settings of the whole process, so the
/// libraries make none of them.
enum Runtime {
  /// The program has no use for more descriptors.
  private static let descriptorLimit: Int = 65536
  /// The descriptors that may be open at the start: the standard streams, and a few that a shell has left.
  private static let inheritedDescriptors: Int = 10
  /// The minimum number of threads for a command that looks up no entries.
  private static let commandThreads: Int = 24

  /// Prepares the process for the command with this name. Call it before any other thread exists.
  static func start(command: String?) throws(CommandFailure) {
    let isAgent: Bool = command == AgentCommand._commandName
    let looksUpEntries: Bool = isAgent || command == Discover._commandName || command == DoctorCommand._commandName
    ProcessLimits.raiseDescriptors(to: descriptorLimit)
    guard ProcessLimits.descriptors >= Share.minimumDescriptors,
      ProcessLimits.hasFreeDescriptors(Share.minimumDescriptors - inheritedDescriptors)
    else {
      throw failure(.descriptors, limit: ProcessLimits.descriptors, minimum: Share.minimumDescriptors)
    }
    let threads: Int = looksUpEntries ? Share.minimumThreads : commandThreads
    // The main thread exists already.
    guard ProcessLimits.hasFreeThreads(threads - 1) else {
      throw failure(.threads, limit: ProcessLimits.threads, minimum: threads)
    }
    NIOSingletons.groupLoopCountSuggestion = isAgent ? 2 : 1
    // The event loops start now, while their threads and descriptors are known to be free.
    _ = MultiThreadedEventLoopGroup.singleton
  }

  private static func failure(_ shortage: Shortage, limit: Int, minimum: Int) -> CommandFailure {
    let need: String = limit < minimum ? " from \(limit) to at least \(minimum)" : ", or end what else uses it"
    return CommandFailure(.temporary, "cannot start: \(shortage.cause); \(shortage.remedy)\(need)")
  }
}
