import DkronAgent
import JoinDiscovery

extension CommandFailure {
  /// Creates the failure for the value of a flag. `problem` follows the value, as in "is not a port".
  init(_ flag: String, value: String, _ problem: String) {
    self.init(.configuration, "\(flag): '\(UntrustedText.excerpt(value, limit: 60))' \(problem)")
  }
}
