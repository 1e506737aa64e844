import JoinDiscovery

extension SkipReason {
  static let otherRegion: String = "in another region"
  static let otherNetwork: String = "in another network"
}

extension EmptyResult {
  /// Returns this meaning with the remedy for machines outside of the place that an option names. They may also belong
  /// to another cluster, while the members lack the tag.
  func ifSkipped(_ reason: String, outside option: OptionSpec) -> EmptyResult {
    ifSkipped(reason, "correct \(option.key)=, or check that the members there exist and have the tag")
  }

  /// Returns this meaning with the remedy for machines that are not in the network of `network=`.
  var withNetworkRemedy: EmptyResult {
    ifSkipped(SkipReason.otherNetwork, "correct network=, or attach the members to it")
  }
}
