import ArgumentParser
import Dispatch
import DkronAgent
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
  private static let secondsLimit: Int = 5

  private let status: Regex<AnyRegexOutput>?
  private let name: Regex<AnyRegexOutput>?
  private let tags: [String: Regex<AnyRegexOutput>]

  /// Parses the options. As in Serf, an empty status or name selects all members, and the last pattern of a tag counts.
  init(_ options: MemberFilterOptions) throws(CommandFailure) {
    status = try Self.expression(unlessEmpty: options.status, of: "--status")
    name = try Self.expression(unlessEmpty: options.name, of: "--name")
    var tags: [String: Regex<AnyRegexOutput>] = [:]
    for text in options.tags {
      let parts: [Substring] = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2, !parts[0].isEmpty else {
        throw CommandFailure("--tag", value: text, "is not a name with a pattern; write it like role=web")
      }
      tags[String(parts[0])] = try Self.expression(String(parts[1]), of: "--tag")
    }
    self.tags = tags
    // An empty list for a misspelled `failed` would say that all is well.
    if let status, !Member.Status.allCases.contains(where: { Self.matches(status, $0.rawValue) }) {
      throw CommandFailure(
        "--status", value: options.status ?? "", "matches no status; use alive, leaving, left or failed")
    }
  }

  /// Returns whether a member is selected. A tag that it does not have counts as empty.
  func includes(_ member: Member) -> Bool {
    Self.matches(status, member.status.rawValue) && Self.matches(name, member.name)
      && tags.allSatisfy { Self.matches($0.value, member.tags[$0.key] ?? "") }
  }

  /// Runs code that filters members, and ends the process with an error if it takes too long.
  ///
  /// Other nodes choose the names and tags, on which a pattern may backtrack for years. A match cannot be cancelled.
  static func withTimeLimit<Value>(_ body: () -> Value) -> Value {
    let timeout = DispatchWorkItem { @Sendable in
      let failure = CommandFailure(
        .configuration, "cannot select the members: the patterns of --name and --tag take more than \(secondsLimit)s",
        remedy: "use fewer repetitions such as .*")
      StandardError.write(failure.formatted(as: .text))
      ProcessEnd.end(with: failure.code)
    }
    DispatchQueue(label: "patterns").asyncAfter(deadline: .now() + .seconds(secondsLimit), execute: timeout)
    defer { timeout.cancel() }
    return body()
  }

  private static func matches(_ regex: Regex<AnyRegexOutput>?, _ text: String) -> Bool {
    regex.map { text.wholeMatch(of: $0) != nil } ?? true
  }

  private static func expression(
    unlessEmpty pattern: String?, of flag: String
  ) throws(CommandFailure) -> Regex<AnyRegexOutput>? {
    guard let pattern, !pattern.isEmpty else { return nil }
    return try expression(pattern, of: flag)
  }

  private static func expression(_ pattern: String, of flag: String) throws(CommandFailure) -> Regex<AnyRegexOutput> {
    do {
      return try Regex(goSyntax: pattern)
    } catch {
      throw CommandFailure(flag, value: pattern, "is not a usable regular expression, such as 'web-.*': \(error)")
    }
  }
}
