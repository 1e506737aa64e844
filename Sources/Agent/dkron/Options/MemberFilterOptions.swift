import AgentAPI
import ArgumentParser
import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// The options of `dkron members` that select members, as those of `serf members` do.
struct MemberFilterOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("List only members with this status: alive, leaving, left or failed.", valueName: "pattern"),
    completion: .list(Member.Status.allCases.map(\.rawValue)))
  var status: String?
  @Option(help: ArgumentHelp("List only members with this name.", valueName: "pattern")) var name: String?
  @Option(
    name: .customLong("tag"), parsing: .singleValue,
    help: ArgumentHelp("List only members with this value of a tag. Can be repeated.", valueName: "name=pattern"))
  var tags: [String] = []
}

/// Regular expressions that must each match the whole status, name or value of a tag.
struct MemberFilter {
  private let status: RegularExpression?
  private let name: RegularExpression?
  private let tags: [String: RegularExpression]

  /// Parses the options. As in Serf, an empty status or name selects all members, and the last pattern of a tag counts.
  init(_ options: MemberFilterOptions) throws(CommandFailure) {
    status = try Self.expression(unlessEmpty: options.status, of: "--status")
    name = try Self.expression(unlessEmpty: options.name, of: "--name")
    var tags: [String: RegularExpression] = [:]
    for text in options.tags {
      let parts: [Substring] = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2, !parts[0].isEmpty else {
        throw Self.failure("--tag", text, "is not a name with a pattern; write it like role=web")
      }
      tags[String(parts[0])] = try Self.expression(String(parts[1]), of: "--tag")
    }
    self.tags = tags
    // An empty list for a misspelled `failed` would say that all is well.
    if let status, !Member.Status.allCases.contains(where: { status.isFound(in: $0.rawValue) }) {
      throw Self.failure("--status", options.status ?? "", "matches no status; use alive, leaving, left or failed")
    }
  }

  /// Returns whether a member is selected. A tag that it does not have counts as empty.
  func includes(_ member: Member) -> Bool {
    status?.isFound(in: member.status.rawValue) != false && name?.isFound(in: member.name) != false
      && tags.allSatisfy { $0.value.isFound(in: member.tags[$0.key] ?? "") }
  }

  private static func expression(
    unlessEmpty pattern: String?, of flag: String
  ) throws(CommandFailure) -> RegularExpression? {
    guard let pattern, !pattern.isEmpty else { return nil }
    return try expression(pattern, of: flag)
  }

  private static func expression(_ pattern: String, of flag: String) throws(CommandFailure) -> RegularExpression {
    do {
      // The group would make a pattern such as `a)(b` valid.
      _ = try RegularExpression(pattern)
      return try RegularExpression("^(?:\(pattern))$")
    } catch {
      let problem: String =
        error == .tooComplex
        ? "is too complex; use a simpler regular expression" : "is not a regular expression; write it like 'web-.*'"
      throw failure(flag, pattern, problem)
    }
  }

  private static func failure(_ flag: String, _ value: String, _ problem: String) -> CommandFailure {
    CommandFailure(.configuration, "\(flag): '\(UntrustedText.excerpt(value, limit: 60))' \(problem)")
  }
}
