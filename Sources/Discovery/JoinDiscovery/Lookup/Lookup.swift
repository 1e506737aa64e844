import JoinPrimitives
import LocalSystem
import Synchronization

/// A lookup that is ready to run.
struct Lookup: Sendable {
  /// Receives each page of results.
  typealias PageHandler = @Sendable (SeedPage) async throws(DiscoveryError) -> Void

  /// `dns`, `template` or the name of the provider, for error messages.
  let source: String
  /// How long the lookup may take, unless the caller of `DiscoverySession.lookUp` sets another timeout.
  let timeout: Duration
  /// The number of seeds after which the lookup ends; nil for all.
  var maximum: Int?
  /// What one row of the results contains, for example `machine`; nil for hosts and templates.
  let rowNoun: String?
  /// Returns the file or program that the lookup is waiting for, with a remedy, or nil if there is none.
  var waitingFor: @Sendable () -> (name: String, remedy: String)? = { nil }
  /// Returns the query; nil for hosts and templates, and until the query has been resolved.
  var query: @Sendable () -> ResolvedQuery? = { nil }
  /// Runs the lookup, which may take as long as `timeLimit`.
  let run: @Sendable (_ timeLimit: Duration, _ report: @escaping PageHandler) async throws(DiscoveryError) -> Void

  /// Returns the error at the deadline. `request` is what an HTTP request is waiting for then.
  func timeoutError(after timeLimit: Duration, pages: Int, request: String?) -> DiscoveryError {
    let duration = GoDuration.format(timeLimit)
    if let (name, remedy) = waitingFor() {
      return DiscoveryError(
        .timedOut, in: source, "timed out after \(duration) while waiting for \(name)", remedy: remedy)
    }
    let progress = pages == 0 ? "no answer" : "only \(pages) \(pages == 1 ? "page" : "pages") of results"
    let remedy = pages == 0 ? "check the service and the path to it" : "allow more time with timeout="
    let step: String = request.map { ", while waiting for \($0)" } ?? ""
    return DiscoveryError(
      .timedOut, in: source, "\(progress) within \(duration)\(step)", remedy: rowNoun == nil ? "" : remedy)
  }

  var cancellationError: DiscoveryError {
    DiscoveryError(.cancelled, in: source, "the lookup was cancelled", remedy: "")
  }

  /// Returns the error for a page of results that the caller could not process.
  func processingError(_ error: any Error) -> DiscoveryError {
    error as? DiscoveryError
      ?? DiscoveryError(
        .badResponse, in: source, "the results could not be processed: \(UntrustedText.excerpt("\(error)"))", remedy: ""
      )
  }
}

/// Runs programs, and keeps track of those that are running.
final class ObservedCommandRunner: CommandRunner {
  private let runner: any CommandRunner
  private let secrets: [Secret]
  private let runningPrograms = Mutex<[String]>([])

  /// `secrets` are masked in what a failed program has written.
  init(_ runner: any CommandRunner, masking secrets: [Secret]) {
    self.secrets = secrets
    self.runner = runner
  }

  /// The program that has been running longest; nil if there is none.
  var runningProgram: String? { runningPrograms.withLock { $0.first } }

  func run(_ command: Command) async throws(CommandError) -> [UInt8] {
    runningPrograms.withLock { $0.append(command.program) }
    defer { runningPrograms.withLock { $0.removeFirst(of: command.program) } }
    do {
      return try await runner.run(command)
    } catch {
      let tail: String = SecretMask(secrets).apply(to: error.stderrTail)
      throw CommandError(program: error.program, reason: error.reason, stderrTail: tail, remedy: error.remedy)
    }
  }
}
