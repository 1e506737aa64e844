package import AgentConfiguration
package import JoinDiscovery
package import JoinPrimitives
internal import JoinProviders
package import LocalSystem
internal import PeerDiscovery

/// The environment of a command: the variables of this process, its files and the providers.
package struct CommandEnvironment: Sendable {
  /// The environment variables and the host name.
  package let variables: Environment
  /// The providers for cloud queries.
  package let registry = BuiltinProviders.registry
  let files: any FileSystem
}

extension CommandEnvironment {
  /// Reads the environment of this process.
  package init() {
    self.init(variables: .process, files: LocalFileSystem())
  }

  private func makeValidator(_ files: any FileSystem) -> EntryValidator {
    EntryValidator(registry: registry, environment: variables, files: files, checkTemplate: LocalTemplates.mistake)
  }

  /// Loads the configuration. Throws one failure with all problems.
  package func load(
    flags: [FlagValue], configFile: String?, skipsReferences: Bool = false
  ) async throws(CommandFailure) -> AgentConfiguration {
    try await load(skipsReferences: skipsReferences) { loader throws(ConfigurationError) in
      try loader.load(flags: flags, configFile: configFile)
    }
  }

  /// Returns the secret in an argument, or the one that it refers to with `@file:/path` or `@env:NAME`.
  package func readSecret(_ argument: String) throws(CommandFailure) -> Secret {
    do {
      return try Secret(argument).resolved(environment: variables, files: TimedFileSystem(files))
    } catch {
      throw CommandFailure(.configuration, "cannot read the secret: \(error)")
    }
  }

  /// Returns a loader for one use. It blocks the thread.
  func makeLoader(skipsReferences: Bool = false) -> ConfigurationLoader {
    ConfigurationLoader(
      environment: variables, files: TimedFileSystem(files), ownFiles: TimedFileSystem(LocalFileSystem.own),
      registry: registry, skipsReferences: skipsReferences, checkTemplate: LocalTemplates.mistake)
  }

  /// Runs `body` with a loader, on a thread that may block.
  func load<Value>(
    skipsReferences: Bool = false, _ body: (ConfigurationLoader) throws(ConfigurationError) -> Value
  ) async throws(CommandFailure) -> Value {
    let loader = makeLoader(skipsReferences: skipsReferences)
    do {
      return try await BlockingExecutor.run { () throws(ConfigurationError) in try body(loader) }
    } catch {
      let reasons = error.problems.map { CommandFailure.Reason($0.explanation, details: $0.details) }
      throw CommandFailure(.configuration, reasons: reasons, logFormat: error.logFormat)
    }
  }

  /// Parses and checks the entries in arguments. Throws one failure with all problems.
  ///
  /// - Parameters:
  ///   - skipsReferences: accepts `@file:` and `@env:` references that cannot be read.
  ///   - warn: receives each warning about the entries, for example that they contain secrets.
  package func parseEntries(
    _ arguments: [String], skipsReferences: Bool = false, warn: (Explanation) -> Void = { _ in }
  ) async throws(CommandFailure) -> [JoinEntry] {
    let (entries, exposed) = try await BlockingExecutor.run { () throws(CommandFailure) in
      let validator = makeValidator(TimedFileSystem(files))
      let entries: [JoinEntry] = try Self.read(
        arguments, by: validator, checking: skipsReferences ? .values : .references)
      return (entries, entries.flatMap { (try? validator.resolve($0))?.options.keysOfInlineSecrets ?? [] })
    }
    if !exposed.isEmpty {
      warn(AgentConfiguration.warning(aboutExposedSecrets: exposed))
    }
    warnings(aboutEntries: arguments).forEach(warn)
    for problem in arguments.compactMap({ ConfigurationProblem(fileName: $0) }) { warn(problem.explanation) }
    return entries
  }

  /// Returns what may be a mistake in valid entries.
  package func warnings(aboutEntries arguments: [String]) -> [Explanation] {
    let validator: EntryValidator = makeValidator(NoFiles())
    return arguments.flatMap(QuotedText.strings).flatMap { validator.read($0, checking: .syntax) }
      .flatMap(\.warnings).map { Explanation($0.message, remedy: $0.remedy) }
  }

  /// Checks the names and templates in entries, but not their values. Use this if another process will look them up,
  /// since it may have other files and variables.
  package func checkSpelling(_ arguments: [String]) throws(CommandFailure) {
    _ = try Self.read(arguments, by: makeValidator(NoFiles()), checking: .spelling)
  }

  private static func read(
    _ arguments: [String], by validator: EntryValidator, checking depth: EntryValidator.Depth
  ) throws(CommandFailure) -> [JoinEntry] {
    let entries: [CheckedEntry] = arguments.flatMap(QuotedText.strings).flatMap { validator.read($0, checking: depth) }
    let reasons = entries.flatMap(\.problems).map {
      CommandFailure.Reason(Explanation($0.message, remedy: $0.remedy), details: $0.details)
    }
    if reasons.isEmpty { return entries.compactMap(\.entry).numberingLookalikes(using: BuiltinProviders.registry) }
    throw CommandFailure(.configuration, reasons: slip(in: arguments).map { [.init($0)] } ?? reasons)
  }

  /// Returns the one mistake that explains why arguments are invalid entries; nil if there is none.
  private static func slip(in arguments: [String]) -> Explanation? {
    // Without quotes, the shell splits a cloud query at its spaces.
    let isPair = { (text: String) in text.contains("=") && !text.contains("provider") && !text.contains(" ") }
    if arguments.drop(while: { !$0.hasPrefix("provider=") }).contains(where: isPair) {
      return Explanation("the cloud query has no quotes", remedy: "write it as 'provider=aws tag_key=… tag_value=…'")
    }
    return arguments.lazy.compactMap { ConfigurationProblem(fileName: $0) }.first?.explanation
  }
}
