import DkronAgent
import JoinDiscovery
import JoinPrimitives

extension CommandFailure {
  /// Creates the failure for the value of a flag. `problem` follows the value, as in "is not a port".
  init(_ flag: String, value: String, _ problem: String) {
    self.init(.configuration, "\(flag): '\(UntrustedText.excerpt(value, limit: 60))' \(problem)")
  }
}

extension Duration {
  /// Parses the value of `--wait`.
  init(waitOption text: String) throws {
    guard let limit = GoDuration.parse(text), limit >= .zero else {
      throw CommandFailure("--wait", value: text, "is not a duration; write it like 30s or 1m30s")
    }
    self = limit
  }
}
