/// An entry as the agent, a command or the library has read it.
package struct CheckedEntry: Sendable {
  /// The entry; nil if it cannot be parsed.
  package let entry: JoinEntry?
  /// All mistakes that were found.
  package let problems: [EntryError]
  /// Whether the text was empty, for example after the last comma of a list. A caller may ignore the problem then.
  package var isEmpty: Bool = false
  /// What may be a mistake, although the entry is valid.
  package var warnings: [EntryError] = []

  /// The first problem that makes the entry unusable. Each lookup reads referenced files again, so a file server that
  /// is too slow now may answer then.
  package var mistake: EntryError? { problems.first { $0.code != .referenceTimedOut } }
}

extension EntryValidator {
  /// How much of an entry is checked.
  package enum Depth: Sendable {
    /// Only whether it can be parsed.
    case syntax
    /// Also the names of providers and keys, and templates.
    case spelling
    /// Also the values, but a reference that cannot be read is accepted.
    case values
    /// Everything.
    case references
  }

  /// Splits a text into entries, and parses and checks them. `EntryList.parse` describes `splitsTrailingHosts`.
  package func read(_ text: String, checking depth: Depth, splitsTrailingHosts: Bool = true) -> [CheckedEntry] {
    do throws(EntryError) {
      return try EntryList.parse(text, using: registry, splitsTrailingHosts: splitsTrailingHosts).map { part in
        do throws(EntryError) {
          var checked: CheckedEntry = check(try JoinEntry.parse(part, using: registry), depth)
          checked.warnings = HostInValue.warnings(in: part, using: registry)
          return checked
        } catch {
          return CheckedEntry(
            entry: nil, problems: [checkingCorrection(of: error)], isEmpty: part.allSatisfy(\.isWhitespace))
        }
      }
    } catch {
      return [CheckedEntry(entry: nil, problems: [checkingCorrection(of: error)])]
    }
  }

  /// Checks a parsed entry.
  package func check(_ entry: JoinEntry, _ depth: Depth) -> CheckedEntry {
    let found: [EntryError] =
      switch depth {
      case .syntax: []
      case .spelling: problems(in: entry).filter { [.unknownProvider, .unknownKey, .badTemplate].contains($0.code) }
      case .values: problems(in: entry).filter { !$0.isBrokenReference }
      case .references: problems(in: entry)
      }
    return CheckedEntry(entry: entry, problems: found)
  }
}
