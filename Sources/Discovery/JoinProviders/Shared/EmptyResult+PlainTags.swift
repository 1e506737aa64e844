import JoinDiscovery

extension EmptyResult {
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
