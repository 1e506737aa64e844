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

  /// Like `machines`, for a cloud whose tags have no values. If the entry has a tag with a value, the advice begins
  /// with the `form` that this tag must have.
  static func machines(
    withPlainTags options: ResolvedOptions, form: String = "NAME:VALUE or NAME=VALUE", _ advice: String
  ) -> EmptyResult {
    guard options.tags.contains(where: { $0.key == "tag_key" || $0.key.hasPrefix("tag.") }) else {
      return .machines(advice)
    }
    return .machines("tags have no values here, so the machines need the tag \(form); \(advice)")
  }
}
