/// What it means if a query finds nothing, and what the operator should check then.
package struct EmptyResult: Sendable {
  /// The meaning for a provider that declares none.
  static let unexplained: EmptyResult = .members("check the spelling and case of the values in the entry")

  /// Whether the source lists a machine whether or not a node runs or is ready on it.
  let listsMachines: Bool
  /// What to check if no row matches the entry, in the terms of the source.
  private let advice: String
  /// What to write instead of a pattern.
  private let patternRemedy: String?
  /// The explanation of a tag that is probably not compared as its author expects.
  private var misreadTag: String?
  /// The reasons for which the source skips machines that may still run; nil if it is no list of running machines.
  private var runningReasons: Set<String>?
  /// What to do about rows that match the entry, but are skipped, by the reason.
  private var skipRemedies: [String: String] = SkipReason.remedies

  /// The query lists a cloud's machines, so even the first node of a cluster finds itself.
  package static func machines(_ advice: String, insteadOfPatterns remedy: String = commonTagRemedy) -> EmptyResult {
    EmptyResult(listsMachines: true, advice: advice, patternRemedy: remedy).listingAllThatRun()
  }

  /// The query lists the instances of a service by their tags or labels, perhaps only once they run or are ready.
  package static func instances(_ advice: String) -> EmptyResult {
    EmptyResult(listsMachines: false, advice: advice, patternRemedy: commonTagRemedy)
  }

  /// The source may list a node only once it runs or is ready.
  package static func members(_ advice: String) -> EmptyResult {
    EmptyResult(listsMachines: false, advice: advice, patternRemedy: nil)
  }

  static let commonTagRemedy: String = "give the members a common tag, and write it in full"

  /// Returns this meaning with the remedy for rows that are skipped for a reason.
  package func ifSkipped(_ reason: String, _ remedy: String) -> EmptyResult {
    var result = self
    result.skipRemedies[reason] = remedy
    return result
  }

  /// Returns this meaning for a source that lists every machine, task or pod until it has stopped. Unlike DNS or a
  /// registry, such a source shows whether a server still runs.
  package func listingAllThatRun(unlessSkipped reasons: String...) -> EmptyResult {
    var result = self
    result.runningReasons = Set(reasons)
    return result
  }

  /// Whether the source is a list of running machines, tasks or pods.
  var listsRunningMachines: Bool { runningReasons != nil }

  /// Returns whether a lookup with these skipped rows may have left out a machine that runs.
  func maySkipRunningMachine(_ skipped: [String: Int]) -> Bool {
    runningReasons?.contains { skipped[$0] != nil } ?? false
  }

  /// Returns why a lookup has found nothing; nil if the reasons for the skipped rows say it all.
  ///
  /// - Parameters:
  ///   - cause: What the provider has noticed during the lookup.
  ///   - skipped: The number of skipped rows, by reason.
  func explanation(cause: String?, skipped: [String: Int]) -> String? {
    let matching = skipped.filter { !SkipReason.unmatched.contains($0.key) }
    if matching.isEmpty { return misreadTag ?? cause ?? advice }
    if let cause { return cause }
    let byFrequency = matching.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
    return byFrequency.compactMap { skipRemedies[$0.key] }.first
  }

  /// Returns this meaning with the explanation of a tag in the entry that looks like a pattern or a list.
  fileprivate func explaining(_ tags: [(key: String, value: String)], hasLists: Bool) -> EmptyResult {
    guard let patternRemedy else { return self }
    var result: EmptyResult = self
    if let tag = tags.first(where: { $0.key.looksLikePattern || $0.value.looksLikePattern }) {
      let key: String = UntrustedText.excerpt(tag.key, limit: 80)
      result.misreadTag = "\(key) is no pattern, so * and ? match only themselves: \(patternRemedy)"
    } else if let tag = tags.first(where: { $0.key.hasPrefix("tag_") && $0.value.contains(",") }) {
      let remedy: String = hasLists ? "for one of several values, write tag.NAME=a,b" : Self.commonTagRemedy
      result.misreadTag = "\(tag.key) is no list, so its commas belong to the tag: \(remedy)"
    }
    return result
  }
}

extension ProviderDeclaration {
  /// Returns the declaration with the meaning of an empty result, which may depend on the options.
  package func whenEmpty(_ meaning: @escaping @Sendable (ResolvedOptions) -> EmptyResult) -> ProviderDeclaration {
    var declaration: ProviderDeclaration = self
    declaration.emptyResult = meaning
    return declaration
  }
}

extension ResolvedQuery {
  /// What it means if this query finds nothing.
  var emptyResult: EmptyResult {
    let declaration: ProviderDeclaration = provider.declaration
    return declaration.emptyResult(options).explaining(options.tags, hasLists: declaration.hasMachineTags)
  }
}

extension String {
  /// Whether the text contains a wildcard of the shell or of EC2.
  package var looksLikePattern: Bool { contains { $0 == "*" || $0 == "?" } }

  /// Whether the key of an option names a tag or label that the members must have.
  var isTagKey: Bool {
    hasPrefix("tag.") || ["tag", "tag_key", "tag_name", "tag_value", "label_key", "label_value"].contains(self)
  }
}
