/// The remedies for an option that an entry has twice.
enum RepeatedKey {
  /// Returns the remedy for a key. If both values narrow the search, it keeps both: one alone could also find the
  /// machines of other clusters.
  static func remedy(for key: String, of declaration: ProviderDeclaration?) -> String {
    if key == "provider" { return "write each query as an entry of its own" }
    if key.hasSuffix("_selector") { return "write it once, in quotes, with commas between the conditions" }
    let option: OptionSpec? = declaration?.option(for: key)
    if let option, option.isList, option.isPrefix {
      return "write it once; of several values with commas between them, a machine needs only one"
    }
    let ownTag: String = "use one tag that only this cluster has"
    if key.isTagKey, let declaration, declaration.hasMachineTags, !declaration.isPlainTag(key) {
      return "to require several tags, write each as tag.NAME=VALUE, or \(ownTag)"
    }
    if option?.isList == true { return "write it once, with commas between its values" }
    return key.isTagKey ? ownTag : "write it once; for both values, write one entry for each"
  }
}

extension ProviderDeclaration {
  /// Returns whether an option names a tag without a value, which `tag.NAME=VALUE` cannot match.
  fileprivate func isPlainTag(_ key: String) -> Bool {
    key.hasPrefix("tag") && commonKeys.contains("tag_key") && !commonKeys.contains(key)
  }

  /// Returns the key of the list option for several values of a key, such as `regions`; nil if there is none.
  func pluralKey(of key: String) -> String? {
    option(for: key + "s").flatMap { $0.isList && !$0.isPrefix ? $0.key : nil }
  }
}
