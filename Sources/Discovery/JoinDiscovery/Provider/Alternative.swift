import Synchronization

/// Something that a lookup has seen and passed over, because the entry leaves a choice to the default.
///
/// It is shown only with a trouble that it can explain.
package struct Alternative: Sendable, Equatable {
  /// What can go wrong with an entry.
  package enum Trouble: Sendable {
    /// The lookup does not reach the service, or gets an answer that does not fit.
    case failure
    /// The lookup finds nothing, or only this node.
    case noOtherNode
    /// The seeds are out of reach: they time out, or no route leads to them.
    case noAnswer
    /// The machines of the seeds are reached, and refuse the connection.
    case refusal
  }

  /// What to add to the entry, for example `addr_type=public_v4`.
  fileprivate let setting: String
  /// An example of what the lookup would then use.
  fileprivate let result: String
  fileprivate var troubles: [Trouble]
}

extension Sequence<Alternative> {
  /// Returns the alternatives that may end a trouble, in words, after another remedy. Either part may be empty.
  package func advice(for trouble: Alternative.Trouble, after remedy: String = "") -> String {
    var settings: Set<String> = []
    let shown = filter { $0.troubles.contains(trouble) && settings.insert($0.setting).inserted }.prefix(3)
    if shown.isEmpty { return remedy }
    let texts = shown.map { UntrustedText.excerpt("\($0.setting) gives \($0.result)", limit: 300) }
    let advice = "instead of the default, \(texts.joined(separator: ", and "))"
    return remedy.isEmpty ? advice : "\(remedy); \(advice)"
  }
}

/// Collects the alternatives of one lookup.
package final class Alternatives: Sendable {
  private static let limit: Int = 16

  private let alternatives: Mutex<[Alternative]> = Mutex([])

  package init() {}

  package var all: [Alternative] { alternatives.withLock { $0 } }

  /// Records an alternative. Only the first `result` of each `setting` is kept.
  package func add(_ setting: String, gives result: @autoclosure () -> String, for trouble: Alternative.Trouble) {
    alternatives.withLock { all in
      if let index = all.firstIndex(where: { $0.setting == setting }) {
        if !all[index].troubles.contains(trouble) { all[index].troubles.append(trouble) }
      } else if all.count < Self.limit {
        all.append(Alternative(setting: setting, result: result(), troubles: [trouble]))
      }
    }
  }
}
