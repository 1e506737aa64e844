/// What is wrong, and what to do about it. As a text, it reads `cause; remedy`.
package struct Explanation: Error, Hashable, CustomStringConvertible {
  package let cause: String
  /// Empty if the evidence points to no remedy.
  package let remedy: String

  package init(_ cause: String, remedy: String = "") {
    self.cause = cause
    self.remedy = remedy
  }

  package var description: String { cause.withRemedy(remedy) }
}
