package import JoinPrimitives
package import Logging

extension Logger {
  /// Logs a warning with the fields `cause` and, if there is a remedy, `hint`.
  package func warning(_ event: Message, _ explanation: Explanation, _ fields: Metadata = [:]) {
    var fields = fields
    fields["cause"] = "\(explanation.cause)"
    if !explanation.remedy.isEmpty { fields["hint"] = "\(explanation.remedy)" }
    warning(event, metadata: fields)
  }
}
