// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

public import JoinPrimitives

@_documentation(visibility: internal)
extension MembershipDriver {
  @available(*, deprecated, message: "a driver needs no name")
  public static var name: String { "\(Self.self)" }

  @available(*, deprecated, message: "a driver needs no name")
  public var name: String { Self.name }

  /// Passes each batch of seeds to the deprecated `join(_:)` that takes an array, as soon as the batch arrives.
  @available(*, deprecated, message: "implement the join(_:) that takes an AsyncStream<[Seed]>")
  public func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> {
    let driver = ObjectIdentifier(Self.self)
    let isImplemented: Bool = DefaultImplementation.caller != driver
    let reason: String = "the driver \(Self.self) cannot join; implement its method join(_ seeds: AsyncStream<[Seed]>)"
    return AsyncStream { outcomes in
      let task: Task<Void, Never> = Task {
        await withDiscardingTaskGroup { group in
          for await batch in seeds {
            guard isImplemented else {
              for seed in batch { outcomes.yield(SeedOutcome(seed: seed, result: .failed(reason: reason))) }
              continue
            }
            let results: AsyncStream<SeedOutcome> = DefaultImplementation.$caller.withValue(driver) { join(batch) }
            group.addTask { for await outcome in results { outcomes.yield(outcome) } }
          }
        }
        outcomes.finish()
      }
      outcomes.onTermination = { _ in task.cancel() }
    }
  }

  @available(*, deprecated, message: "use the join(_:) that takes an AsyncStream<[Seed]>")
  @_disfavoredOverload
  public func join(_ seeds: [Seed]) -> AsyncStream<SeedOutcome> {
    join(
      AsyncStream<[Seed]> { batches in
        batches.yield(seeds)
        batches.finish()
      })
  }
}

@_documentation(visibility: internal)
extension SeedOutcome.Result {
  @available(*, deprecated, renamed: "thisNode")
  public static var isMyself: Self { .thisNode }

  @available(*, deprecated, renamed: "notNeeded")
  public static var spare: Self { .notNeeded }
}
