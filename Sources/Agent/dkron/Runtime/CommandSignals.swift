import Dispatch
import DkronAgent
import Glibc

/// Lets a command kill the programs that it has started before a signal ends it.
@MainActor
enum CommandSignals {
  private static var sources: [any DispatchSourceSignal] = []

  /// Handles the signals of a terminal, and SIGTERM. One that is ignored, as under `nohup`, stays so.
  static func handle() {
    for number in [SIGINT, SIGQUIT, SIGHUP, SIGTERM] {
      var action = sigaction()
      sigaction(number, nil, &action)
      // A new process has no handlers, so any other value than SIG_DFL is SIG_IGN.
      guard action.__sigaction_handler.sa_handler == nil else { continue }
      let source: any DispatchSourceSignal = DispatchSource.makeSignalSource(signal: number, queue: .global())
      source.setEventHandler { @Sendable in ProcessEnd.end(by: number) }
      source.activate()
      sources.append(source)
    }
  }
}
