// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

public import JoinPrimitives

@available(*, deprecated, renamed: "UntrustedText")
@_documentation(visibility: internal)
public typealias ServerText = UntrustedText

@_documentation(visibility: internal)
extension DiscoveryProvider {
  @available(
    *, deprecated,
    message: "implement discover with a report of the type (SeedPage) async throws(DiscoveryError) -> Void"
  )
  public static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let result: Result<Void, DiscoveryError> = await DefaultImplementation.$caller.withValue(ObjectIdentifier(self)) {
      do throws(DiscoveryError) {
        return .success(
          try await discover(options, in: context) { (page: SeedPage) async throws -> Void in try await report(page) })
      } catch {
        return .failure(error)
      }
    }
    try result.get()
  }

  @available(*, deprecated, message: "pass a report of the type (SeedPage) async throws(DiscoveryError) -> Void")
  @_disfavoredOverload
  public static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws -> Void
  ) async throws(DiscoveryError) {
    guard DefaultImplementation.caller != ObjectIdentifier(self) else {
      throw error(
        .configuration, "the provider \(self) cannot look anything up",
        remedy: "implement its method discover(_:in:report:)")
    }
    try await discover(options, in: context) { (page: SeedPage) async throws(DiscoveryError) -> Void in
      do {
        try await report(page)
      } catch {
        throw error as? DiscoveryError
          ?? self.error(.cancelled, "the reader of the results has stopped", remedy: "look the entry up again")
      }
    }
  }
}

@_documentation(visibility: internal)
extension ProviderDeclaration {
  @available(*, deprecated, message: "use the labels defaultTimeout and rowNoun")
  @_disfavoredOverload
  public init(
    name: String, title: String, summary: String, options: [OptionSpec], rules: [OptionRule] = [], example: String,
    deadline: Duration = .seconds(60), noun: String = "machine"
  ) {
    self.init(
      name: name, title: title, summary: summary, options: options, rules: rules, example: example,
      defaultTimeout: deadline, rowNoun: noun)
  }

  @available(*, deprecated, renamed: "defaultTimeout")
  public var deadline: Duration { defaultTimeout }

  @available(*, deprecated, renamed: "rowNoun")
  public var noun: String { rowNoun }
}

@_documentation(visibility: internal)
extension SeedPage {
  @available(*, deprecated, message: "use the label rowCount, and call skip(_:count:)")
  @_disfavoredOverload
  public init(
    seeds: [Seed] = [], rows: Int = 0, skipped: [String: Int] = [:], origin: String? = nil, warnings: [String] = []
  ) {
    self.init(seeds: seeds, rowCount: rows, origin: origin, warnings: warnings)
    self.skipped = skipped
  }

  @available(*, deprecated, renamed: "rowCount")
  public var rows: Int {
    get { rowCount }
    set { rowCount = newValue }
  }
}
