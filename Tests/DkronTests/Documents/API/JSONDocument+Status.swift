import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

// The objects that describe a running agent and its cluster.
extension JSONDocument {
  static let health: JSONDocument = .init(
    "The health status", "This object says whether the agent runs, or whether the node is ready.",
    fields: [
      ("status", "string", "It is `ok` for `/health` and `/v1`, and otherwise the `phase` of the join status."),
      ("node", "string", "The name of this node."),
      ("membership", "string", "The value of the option `membership`."),
      ("version", "string", "The version of the agent."),
      ("error", "string, optional", "Why this node cannot be reached, or cannot replace a Dkron server."),
    ])

  static let error: JSONDocument = .init(
    "An error", "A route that rejects a request explains why in this object. An unknown path gets only status 404.",
    fields: [("error", "object", ""), ("error.message", "string", "The cause, and usually the remedy.")])

  /// Returns a member with all fields, and then one without the optional fields.
  static func sampleMembers() throws -> [MemberStatus] {
    let member = Member(name: "a", address: try #require(IPAddress("10.0.0.5")), port: 1, tags: ["NAME": "a"])
    return [
      MemberStatus(member, roundTrip: .zero, coordinate: .init(position: [0], height: 0)), MemberStatus(member),
    ]
  }

  static func member() throws -> JSONDocument {
    try JSONDocument(
      "A member", "A member has the same fields as in Dkron's API, and also its latency if that is known.",
      samples: json(sampleMembers()),
      meanings: [
        "Name": "",
        "Addr": "The IP address for gossip.",
        "Port": "The port for gossip.",
        "Tags": "",
        "Tags.NAME": "The value of a tag.",
        "statusText": "One of \(Member.Status.allCases.map(\.rawValue).asAlternatives).",
        "Status": "Serf's number for the status: 1 is alive, 2 is leaving, 3 is left, and 4 is failed.",
        "id": "An ID in the format of a UUID, which is derived from the name.",
        "ProtocolMin": "The lowest version of memberlist's protocol that it speaks. An unknown version is 0.",
        "ProtocolMax": "The highest version of that protocol.",
        "ProtocolCur": "The version of that protocol that it uses.",
        "DelegateMin": "The lowest version of Serf's protocol that it speaks.",
        "DelegateMax": "The highest version of that protocol.",
        "DelegateCur": "The version of that protocol that it uses.",
        "roundTripMs": "The round-trip time from this node, in milliseconds.",
        "coordinate": "Its network coordinate, in milliseconds.",
        "coordinate.position": "The distance between two positions, plus both heights, estimates a round trip.",
        "coordinate.height": "",
      ])
  }

  static func target() throws -> JSONDocument {
    let member = try sampleMembers()[0].member
    return try JSONDocument(
      "A target", "A target has Prometheus's format for service discovery. `discover` adds only the name label.",
      samples: json([TargetGroup(member, port: 1), TargetGroup(Seed(member.address))]),
      meanings: [
        "targets": "One address, with its port if that is known.",
        "labels": "",
        "labels.__meta_dkron_name": "The name of the member, or of the machine in the cloud or in DNS.",
        "labels.__meta_dkron_status": "It is `alive` or `failed`.",
        "labels.__meta_dkron_tag_NAME": "The value of a tag. `_` replaces any character that a label cannot have.",
      ])
  }

  static func joinStatus() throws -> JSONDocument {
    try JSONDocument(
      "The join status", "This object says whether the node has joined, what each entry has found, and what is wrong.",
      samples: json(SampleDecoder.samples(of: JoinStatus.self)),
      sharedObjects: ["diagnosis": diagnosis(), "votes[]": votes()],
      meanings: [
        "node": "The name of this node.",
        "membership": "The value of the option `membership`.",
        "phase": "One of `trying`, `joined`, `alone`, `standalone` (it does not try to join) or `exhausted` (no "
          + "allowed attempt is left).",
        "attempt": "The number of the current or last attempt, or 0 before the first.",
        "gaveUp": "Whether the agent has given up joining.",
        "peers": "The number of other live members.",
        "encrypted": "Whether gossip is encrypted.",
        "formerPeers": "The number of members that this node remembers from its last run; 0 once it has met one.",
        "diagnosis": "",
        "entries": "The last result of each entry.",
        "entries[].entry": "The entry without its secrets.",
        "entries[].result": "The result in one line.",
        "entries[].shortResult": "The result without the causes that a finding already states.",
        "entries[].found": "The number of seeds that the last successful lookup found.",
        "entries[].seeds": "",
        "entries[].seeds.NAME": "The number of seeds with an outcome. [The log](#the-log) lists the outcomes.",
        "entries[].error": "The error of the last lookup.",
        "entries[].hasFailed": "Whether the lookup fails or finds nothing, or none of its seeds can be joined.",
        "entries[].hasSkippedPages": "It is true if the lookup stopped early because the node had joined.",
        "entries[].secondsAgo": "The age of the result.",
        "seeds": "The outcomes of the last attempt's seeds in one line, which may be empty.",
        "hint": "The suggested remedy for the last attempt.",
        "addressError": "Why other members cannot reach this node.",
        "membershipError": "Why the members cannot be listed. `peers` is then the last known number.",
        "attempts": "Up to 120 attempts and rejoin checks of the last hour, the newest first.",
        "attempts[].number": "The number of the attempt. A rejoin check has none.",
        "attempts[].secondsAgo": "The time since it ended.",
        "attempts[].event": "The event in the log, such as `join failed`.",
        "attempts[].details":
          "The fields of that line in the text log. Here, `elapsed` counts only from the start of this attempt.",
        "attempts[].summary": "The result in one sentence.",
        "problems": "The problems of the diagnosis, one for each kind, the most severe first.",
        "problems[].kind": "The `kind` of [a finding](#a-finding).",
        "problems[].message": "The cause and the remedy.",
        "problems[].seconds": "How long the problem has lasted.",
        "votes": "It is empty in a cluster without Dkron, Consul or Nomad.",
      ])
  }
}
