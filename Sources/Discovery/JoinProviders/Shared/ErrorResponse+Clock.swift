import CloudHTTP
import JoinDiscovery

extension ErrorResponse {
  /// The end of the remedy for a refused signature. It is empty if the response has a date, because `ClockSkew` then
  /// rules the clock out, or corrects it.
  var clockRemedy: String { clockSkew == nil ? "; also check the clock of this machine" : "" }
}
