/// Lets a resolver tell the lookup that called it that its results may be incomplete.
///
/// The public protocol for resolvers returns nothing but addresses, so the warning goes through the task.
package enum PartialResults {
  /// Receives a warning for the operator, with its remedy. Outside a lookup, it does nothing.
  @TaskLocal package static var warn: @Sendable (String) async -> Void = { _ in }
}
