import JoinDiscovery
import JoinMembership
import JoinPrimitives

@testable import DkronAgent
@testable import dkron

// The requests and the results of the other commands.
extension JSONDocument {
  static func joinRequest() throws -> JSONDocument {
    try JSONDocument(
      "A join request", "This object asks the agent to join once.", samples: samples(of: JoinRequest.self),
      meanings: [
        "entries": "From 1 to \(JoinRequest.entryLimit) entries, written as for `--retry-join`.",
        "merge": "Whether the join may merge two clusters that both have live servers. The default is false.",
        "timeout_ms": "The time limit, from 1 to \(JoinRequest.maximumMilliseconds). The default is one minute.",
      ])
  }

  static func joinResult() throws -> JSONDocument {
    try JSONDocument(
      "The result of a join", "This object has one result for each entry, in the order of the request.",
      samples: samples(of: JoinResponse.self),
      meanings: [
        "node": "The name of this node.",
        "entries": "",
        "entries[].entry": "The entry without its secrets.",
        "entries[].result": "The result in one line.",
        "entries[].found": "The number of seeds.",
        "entries[].failed": "Whether the lookup failed or timed out.",
        "entries[].joined": "The members that accepted this node.",
        "entries[].joined[].address": "",
        "entries[].joined[].name": "It is omitted if the name is unknown.",
        "warnings": "",
      ])
  }

  static func keyRequest() throws -> JSONDocument {
    try JSONDocument(
      "A key request", "This object asks all members to list or change their gossip keys.",
      samples: samples(of: KeyRequest.self),
      meanings: [
        "action": "One of `list`, `install`, `use` or `remove`.",
        "key": "The key in base64. `use` and `remove` also accept its ID, and `list` needs no key.",
        "force": "Whether to change the keys even if that may cut off members.",
      ])
  }

  static func keyResult() throws -> JSONDocument {
    try JSONDocument(
      "The result of a key request", "This object has the answer of each live member. It never contains a key.",
      samples: samples(of: KeyResponse.self),
      meanings: [
        "members": "",
        "members[].name": "",
        "members[].keys": "For `list`, the IDs of the member's keys. The first key encrypts.",
        "members[].error": "Why the member has not carried out the request.",
        "hint": "The next step.",
        "warnings": "",
      ])
  }

  static func reloadResult() throws -> JSONDocument {
    try JSONDocument(
      "The result of a reload", "This object says whether the agent has accepted its configuration, and what changed.",
      samples: samples(of: ReloadResponse.self),
      meanings: [
        "accepted": "Whether the new configuration is in use. If not, nothing has changed.",
        "file": "The path of the configuration file.",
        "errors": "Why the agent has refused the configuration.",
        "warnings": "",
        "changed": "The options whose new value is in use. The old and the new value may follow each key.",
        "restart_required": "The options whose new value needs a restart, in the same form.",
        "overridden": "The keys of the file that have no effect, each with the flag or variable that overrides it.",
      ])
  }

  static func discovery() throws -> JSONDocument {
    let address = try sampleMembers()[0].member.address
    let failure = EntryReport(
      entry: "a", found: 0, skipped: ["a": 1], warnings: ["a"],
      error: DiscoveryError(.denied, in: "a", "a", remedy: "a"))
    let samples: [JSONValue] = [
      [
        "seeds": [JSONValue(Seed(address, port: 1, name: "a"), entry: "a", probe: "a")],
        "entries": [JSONValue(failure)],
      ],
      [
        "seeds": [JSONValue(Seed(address), entry: "a", probe: nil)],
        "entries": [JSONValue(EntryReport(entry: "a", found: 0))],
      ],
    ]
    return try JSONDocument(
      "The result of a lookup", "This object has the seeds that `discover` has found, and the result of each entry.",
      samples: samples.map(\.compactText),
      meanings: [
        "seeds": "",
        "seeds[].address": "The IP address, with the port if there is one.",
        "seeds[].host": "The IP address alone.",
        "seeds[].port": "",
        "seeds[].name": "The name of the machine in the cloud or in DNS.",
        "seeds[].entry": "The entry that found the seed.",
        "seeds[].probe": "With `--probe`, it is `\(DiscoverOutput.answers)` or the reason for the failure.",
        "entries": "",
        "entries[].entry": "The entry without its secrets.",
        "entries[].found": "The number of seeds.",
        "entries[].skipped": "The number of machines that were skipped for each reason.",
        "entries[].skipped[].reason": "",
        "entries[].skipped[].count": "",
        "entries[].warnings": "",
        "entries[].error": "Why the lookup failed.",
        "entries[].complete": "It is false if the lookup has failed, or if a part of the list is missing.",
        "entries[].elapsed_ms": "How long the lookup took.",
      ])
  }

  static func version() throws -> JSONDocument {
    try JSONDocument(
      "The version", "This object identifies the build of the command.",
      samples: ["a", ""].map { VersionCommand.text(commit: $0, asJSON: true) },
      meanings: ["version": "", "commit": "The commit of a release build."])
  }
}
