import DkronAgent
import JoinMembership

// The objects that say what is wrong.
extension JSONDocument {
  static func diagnosis() throws -> JSONDocument {
    try JSONDocument(
      "The diagnosis", "This object says what is wrong. Both `join-status` and `doctor` print it.",
      samples: samples(of: Diagnosis.self), sharedObjects: ["findings[]": finding()],
      meanings: [
        "headline": "The summary of the most serious finding or, if all is well, the state of the node.",
        "severity": "It is `problem` or `pending`, and is omitted if all is well.",
        "findings": "Problems come first, then pending findings, then notes.",
      ])
  }

  static func finding() throws -> JSONDocument {
    try JSONDocument(
      "A finding",
      """
      A finding is something that is wrong or worth knowing; see [Troubleshooting](troubleshooting.md). Its `kind` is \
      one of \(Set(Finding.Kind.allCases.map(\.reported.rawValue)).sorted().asAlternatives).
      """,
      samples: samples(of: Finding.self),
      meanings: [
        "kind": "",
        "severity": "One of \(Finding.Severity.allCases.map(\.rawValue).asAlternatives).",
        "summary": "What is wrong, in one line.",
        "remedy": "What to do, apart from the remedies of the details.",
        "details": "What was observed about each entry, seed or member.",
        "details[].subject": "The entry, seed or member.",
        "details[].cause": "",
        "details[].remedy": "",
        "overrides": "The flags and variables that override the file's value of a setting that the finding is about.",
        "quote": "The lines of a file that contain the mistake.",
        "seconds": "How long the running agent has seen the fault.",
      ])
  }

  static func votes() throws -> JSONDocument {
    try JSONDocument(
      "The votes of a region", "This object names the Raft leader and the voters among the servers of one region.",
      samples: samples(of: VoteStatus.self),
      meanings: [
        "product": "One of `Dkron`, `Consul` or `Nomad`.",
        "region": "The region or, for Consul, the datacenter.",
        "checked": "Whether a server has reported the votes. If not, both lists are empty, and `summary` says why.",
        "leaders": "The names of the servers that lead. A healthy cluster has one.",
        "leaderUnknown": "It is true if `leaders` is empty although a server may lead.",
        "voters": "",
        "voters[].name": "",
        "voters[].address": "The server's address in Raft.",
        "voters[].alive": "Whether gossip lists it as a live server.",
        "summary": "All of this in one line.",
      ])
  }

  static func doctorReport() throws -> JSONDocument {
    try JSONDocument(
      "The doctor report", "This object has the diagnosis of `doctor`, and the results of its tests.",
      samples: samples(of: DoctorReport.self), sharedObjects: ["diagnosis": diagnosis(), "votes[]": votes()],
      meanings: [
        "diagnosis": "Findings about the same mistake are merged.",
        "problems": "The problems before they are merged.",
        "problems[].kind": "The `kind` of [a finding](#a-finding).",
        "problems[].message": "The cause and the remedy.",
        "problems[].affected": "The entries, seeds or members that have the problem.",
        "warnings": "The pending findings and the notes before they are merged.",
        "settings": "Whose settings were tested, in words.",
        "examinesAgent": "Whether the running agent has run the tests.",
        "isAgentDenied": "It is true if an agent runs that you do not have permission to ask.",
        "config": "The path of the configuration file.",
        "membership": "The value of the option `membership`. It is omitted if the configuration is invalid.",
        "encrypted": "Whether there is a gossip key.",
        "node": "This node, or the program beside a sidecar.",
        "node.name": "",
        "node.address": "The address that it advertises, or would advertise.",
        "node.isRunning": "Whether it already advertises that address.",
        "node.product": "The program beside a sidecar, such as `Dkron`.",
        "entries": "",
        "entries[].entry": "The entry without its secrets.",
        "entries[].result": "The result in one line.",
        "entries[].found": "The number of seeds.",
        "entries[].skipped": "",
        "entries[].skipped.NAME": "The number of machines that were skipped for this reason.",
        "entries[].isAddress": "Whether the entry is an address, which needs no lookup.",
        "seeds": "",
        "seeds[].address": "",
        "seeds[].advertised": "The address that the node there advertises.",
        "seeds[].name": "The name of that node.",
        "seeds[].product": "The program that it runs, such as `Dkron`.",
        "seeds[].cluster": "The position of its cluster in `clusters`, counted from 1.",
        "seeds[].result": "It is `ok`, `this_node`, `not_checked`, or the kind of its first problem.",
        "clusters": "The clusters to which the seeds belong.",
        "clusters[].members": "The names of the live members.",
        "clusters[].servers": "The names of the live servers of Dkron, Consul or Nomad.",
        "members": "The members that were tested at their advertised addresses.",
        "members[].name": "",
        "members[].address": "",
        "members[].result": "It is `ok`, or the kind of its problem.",
        "votes": "",
        "notChecked": "What the tests have left out, or cannot show on this machine.",
      ])
  }

  static func doctorRequest() throws -> JSONDocument {
    try JSONDocument(
      "A doctor request", "`dkron doctor` passes its arguments to the agent in this object.",
      samples: samples(of: DoctorRequest.self),
      meanings: [
        "entries": "The entries to test instead of the agent's own.",
        "flags": "The options that replace those of the agent.",
        "flags[].key": "The option's key in the configuration file.",
        "flags[].texts": "Its values.",
        "configFile": "The value of `--config`.",
        "variables": "",
        "variables.NAME": "An environment variable that sets an option, or to which a value refers.",
        "folder": "The folder in which relative paths begin.",
      ])
  }
}
