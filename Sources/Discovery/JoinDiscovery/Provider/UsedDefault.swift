import Synchronization

/// A choice that a lookup has made, because the entry leaves it open.
///
/// It is shown only with a trouble that it can explain. Then it names the option that changes the choice, and what the
/// lookup has seen that other values would give.
package struct UsedDefault: Sendable, Equatable {
  /// What can go wrong with an entry.
  package enum Trouble: Sendable {
    /// The lookup does not reach the service, or gets an answer that does not fit.
    case failure
    /// The lookup finds nothing, or only this node.
    case noOtherNode
    /// None of the seeds answers.
    case noAnswer
  }

  /// Another value of the option.
  fileprivate struct Alternative: Sendable, Equatable {
    /// What to add to the entry, for example `addr_type=public_v4`.
    let setting: String
    /// An example of what the lookup would then use.
    let result: String
  }

  /// The key of the option that changes the choice.
  fileprivate let key: String
  private let choice: String
  fileprivate var troubles: Set<Trouble>
  fileprivate var alternatives: [Alternative] = []

  /// Describes a default. `choice` continues "by default,", as in `private IPv4 addresses are used`.
  package init(_ option: OptionSpec, _ choice: String, explains troubles: Set<Trouble>) {
    key = option.key
    self.choice = choice
    self.troubles = troubles
  }

  fileprivate var advice: String {
    let others: [String] = alternatives.map { UntrustedText.excerpt("\($0.setting) gives \($0.result)", limit: 300) }
    return "by default, \(choice): " + (others.isEmpty ? "\(key)= changes that" : others.joined(separator: ", and "))
  }
}

extension Sequence<UsedDefault> {
  /// Returns the defaults that may explain a trouble, in words, after another remedy. Either part may be empty.
  package func advice(for trouble: UsedDefault.Trouble, after remedy: String = "") -> String {
    var keys: Set<String> = []
    let shown: [UsedDefault] = filter { $0.troubles.contains(trouble) && keys.insert($0.key).inserted }
    return ([remedy] + shown.map(\.advice)).filter { !$0.isEmpty }.joined(separator: "; ")
  }
}

/// Collects the defaults that decide the result of one lookup.
package final class DefaultsRecord: Sendable {
  /// The maximum number of alternatives of one default.
  private static let alternativeLimit: Int = 3

  private let defaults: Mutex<[UsedDefault]> = Mutex([])

  /// The defaults so far, one for each option.
  package var all: [UsedDefault] { defaults.withLock { $0 } }

  /// Records a default whose alternatives are unknown.
  package func add(_ used: UsedDefault) { update(used) { _ in } }

  /// Records a default with an alternative. Only the first `result` of each `setting` is kept.
  package func add(_ used: UsedDefault, but setting: String, gives result: @autoclosure () -> String) {
    update(used) { alternatives in
      guard alternatives.count < Self.alternativeLimit, !alternatives.contains(where: { $0.setting == setting }) else {
        return
      }
      alternatives.append(UsedDefault.Alternative(setting: setting, result: result()))
    }
  }

  private func update(_ used: UsedDefault, _ change: (inout [UsedDefault.Alternative]) -> Void) {
    defaults.withLock { defaults in
      let index: Int = defaults.firstIndex { $0.key == used.key } ?? defaults.count
      if index == defaults.count { defaults.append(used) }
      if defaults[index].troubles != used.troubles { defaults[index].troubles.formUnion(used.troubles) }
      change(&defaults[index].alternatives)
    }
  }
}
