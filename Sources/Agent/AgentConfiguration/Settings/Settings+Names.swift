import JoinPrimitives

extension Settings {
  /// Returns the setting with this name in any spelling, for example `retry-join`, `RETRY_JOIN` or `retryJoin`.
  package static func named(_ name: String) -> AnySetting? { byName[canonical(name)] }

  /// Returns the key that an unknown key probably means: the current key for a former name, or the one with the most
  /// similar spelling. Returns nil if none is similar, or if the most similar one belongs to Dkron's scheduler.
  package static func suggestion(for name: String) -> String? {
    let name = String(canonical(name).trimmingPrefix("dkron"))
    if let setting = byName[name] ?? all.first(where: { $0.formerNames.map(canonical).contains(name) }) {
      return setting.key
    }
    let unused = SchedulerSettings.all.map(canonical)
    // A suggestion turns an unknown key into an error, so this limit is stricter than that of `nearestSpelling`.
    guard let nearest = nearestSpelling(of: name, among: Array(byName.keys) + unused),
      editDistance(name, nearest) <= max(1, min(2, name.count / 4))
    else { return nil }
    return byName[nearest]?.key
  }

  /// Returns the name in lowercase, without whitespace, dashes and underscores.
  static func canonical(_ name: String) -> String {
    name.lowercased().filter { !$0.isWhitespace && $0 != "-" && $0 != "_" }
  }

  private static let byName = Dictionary(
    uniqueKeysWithValues: all.flatMap { setting in setting.names.map { (canonical($0), setting) } })
}
