/// Lets a resolver tell the lookup that called it that its results may be incomplete.
///
/// The public protocol for resolvers returns nothing but addresses, so the warning goes through the task.
package struct PartialResults: Sendable {
  /// The receiver for the current task. With a bare function as its type, Swift 6.3 crashes in a release build.
  @TaskLocal package static var current: PartialResults?

  /// Receives a warning for the operator, with its remedy.
  package let warn: @Sendable (String) async -> Void

  package init(warn: @escaping @Sendable (String) async -> Void) {
    self.warn = warn
  }
}
