// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

extension Command {
  @available(*, deprecated, message: "use a provider=exec entry, or run the program yourself")
  @_disfavoredOverload
  public init(
    program: String, arguments: [String] = [], environment: [String: String] = [:], deadline: Duration = .seconds(60),
    outputLimit: Int = 1 << 20
  ) {
    self.init(
      program: program, arguments: arguments, environment: environment, timeout: deadline, outputLimit: outputLimit)
  }

  @available(*, deprecated, message: "use a provider=exec entry, or run the program yourself")
  public var deadline: Duration {
    get { timeout }
    set { timeout = newValue }
  }
}

extension CommandError {
  @available(*, deprecated, message: "throw a DiscoveryError")
  @_disfavoredOverload
  public init(program: String, reason: Reason, complaint: String = "") {
    self.init(program: program, reason: reason, stderrTail: complaint)
  }

  @available(*, deprecated, message: "use description")
  public var complaint: String { stderrTail }
}
