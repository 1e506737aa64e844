/// A metric for Prometheus. It is a counter if its name ends with `_total`, and otherwise a gauge.
package struct MetricFamily: Sendable {
  /// A value with its labels.
  typealias Sample = (labels: KeyValuePairs<String, String>, value: Double)

  /// The name, of letters, digits and underscores.
  package let name: String
  /// The description, in one sentence.
  package let help: String
  /// The values; empty if nothing was counted yet.
  let samples: [Sample]

  /// Creates a metric whose values may have several labels.
  init(_ name: String, _ help: String, _ samples: [Sample]) {
    self.name = name
    self.help = help
    self.samples = samples
  }

  /// Creates a metric with one value.
  init(_ name: String, _ help: String, _ value: Int) {
    self.init(name, help, [(KeyValuePairs(), Double(value))])
  }

  /// Creates a metric whose values have one label.
  init(_ name: String, _ help: String, by label: String, _ values: [(String, Int)]) {
    self.init(name, help, values.map { value -> Sample in ([label: value.0], Double(value.1)) })
  }
}
