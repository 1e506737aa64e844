/// Lets a resolver or transport tell the lookup that called it that its results may be incomplete.
///
/// Their public protocols have no place for that, so the cause goes through the task.
package struct PartialResults: Sendable {
  /// The receiver for the current task. With a bare function as its type, Swift 6.3 crashes in a release build.
  @TaskLocal package static var current: PartialResults?

  /// Receives a warning for the operator, with its remedy.
  package let warn: @Sendable (String) async -> Void
  /// Receives a cause with its remedy, which is only shown where complete results are needed.
  package let note: @Sendable (String) async -> Void

  package init(
    warn: @escaping @Sendable (String) async -> Void, note: @escaping @Sendable (String) async -> Void = { _ in }
  ) {
    self.warn = warn
    self.note = note
  }
}
