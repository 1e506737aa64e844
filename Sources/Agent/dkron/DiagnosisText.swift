import AgentAPI
import DkronAgent
import JoinDiscovery

/// The output of `dkron doctor`. It has 80 columns, and about one screen for any number of seeds.
struct DiagnosisText {
  private static let width: Int = 80
  /// The most seeds that have a row each, and the most rows.
  private static let rowLimit: Int = 10
  /// The most entries, clusters and warnings, and the most names in a list.
  private static let listLimit: Int = 3
  private static let problemLimit: Int = 8

  private let diagnosis: Diagnosis

  init(_ diagnosis: Diagnosis) {
    self.diagnosis = diagnosis
  }

  var text: String {
    let parts: [String] = [Self.paragraphs(head + entries), seedTable, Self.paragraphs(clusters), end]
    return parts.filter { !$0.isEmpty }.joined(separator: "\n")
  }

  private var head: [String] {
    let settings: String = "settings: \(diagnosis.settings)"
    guard let membership = diagnosis.membership else { return [settings] }
    let key: String? = diagnosis.encrypted.map { $0 ? "with a key" : "without a key" }
    let facts: [String?] = [
      diagnosis.config ?? "no file", membership == "gossip" ? nil : "membership \(membership)", key,
    ]
    let node: String? = diagnosis.node.map { node in
      node.product.map { "program: \($0) \(Self.name(node.name)) advertises \(node.address)" }
        ?? "this node: \(Self.name(node.name)) \(node.isRunning ? "advertises" : "would advertise") \(node.address)"
    }
    return [settings, "configuration: " + facts.compactMap(\.self).joined(separator: ", ")] + [node].compactMap(\.self)
  }

  private var entries: [String] {
    let lines: [String] = diagnosis.entries.filter { !$0.isAddress }.map { "entry \($0.entry): \($0.result)" }
    return Self.first(Self.listLimit, of: lines, "entries")
  }

  private var seedTable: String {
    if diagnosis.seeds.isEmpty { return "" }
    let showsClusters: Bool = diagnosis.clusters.count > 1
    // With many clusters, a row for each would hide the other results.
    let separatesClusters: Bool = diagnosis.clusters.count <= Self.listLimit
    let groups: [[Diagnosis.Seed]] = Dictionary(grouping: diagnosis.seeds.indices) { index -> [String] in
      let seed: Diagnosis.Seed = diagnosis.seeds[index]
      if diagnosis.seeds.count <= Self.rowLimit { return [seed.address] }
      return [seed.result, seed.product ?? "", separatesClusters ? "\(seed.cluster ?? 0)" : ""]
    }.values.sorted { $0[0] < $1[0] }.map { $0.map { diagnosis.seeds[$0] } }
    var rows: [[String]] = groups.prefix(Self.rowLimit).map { group in
      let (seed, more): (Diagnosis.Seed, String) = (group[0], group.count > 1 ? " +\(group.count - 1)" : "")
      let cluster: String =
        group.allSatisfy { $0.cluster == seed.cluster } ? seed.cluster.map(String.init) ?? "" : "several"
      let result: String = seed.result.replacing("_", with: " ").replacing("udp", with: "UDP").replacing(
        "mtu", with: "MTU")
      // Both speak the same protocol, and nothing in it tells them apart.
      let product: String? = seed.product == "Serf" ? "dkron or Serf" : seed.product
      return [seed.address + more, seed.name ?? "", product ?? ""] + (showsClusters ? [cluster] : []) + [result]
    }
    rows.insert(["SEED", "NAME", "PRODUCT"] + (showsClusters ? ["CLUSTER"] : []) + ["RESULT"], at: 0)
    // The names get the columns that the others leave.
    let used: Int = rows[0].indices.filter { $0 != 1 }.map { column in (rows.map(\.[column].count).max() ?? 0) + 2 }
      .reduce(0, +)
    for index in rows.indices { rows[index][1] = Self.name(rows[index][1], limit: max(8, Self.width - used - 1)) }
    let hidden: Int = groups.dropFirst(Self.rowLimit).joined().count
    return TextTable(rows).text + (hidden > 0 ? "\(hidden) more seeds; use --json to see all\n" : "")
  }

  private var clusters: [String] {
    let lines: [String] = diagnosis.clusters.enumerated().map { index, cluster in
      let parts: [String] = [(cluster.members, "member"), (cluster.servers, "server")].filter { !$0.0.isEmpty }.map {
        "\($0.count) \($1)\($0.count == 1 ? "" : "s") (\(Self.list($0.map { Self.name($0) })))"
      }
      return "cluster\(diagnosis.clusters.count > 1 ? " \(index + 1)" : ""): \(parts.joined(separator: ", "))"
    }
    let (tested, passed): (Int, Int) = (diagnosis.members.count, diagnosis.members.count { $0.result == "ok" })
    return Self.first(Self.listLimit, of: lines, "clusters")
      + (tested == 0 ? [] : ["further tests of members: \(passed) of \(tested) ok"])
      + Self.first(Self.listLimit, of: diagnosis.votes.map(\.summary), "regions")
  }

  private var end: String {
    let warnings: [String] = diagnosis.warnings.map { "warning: \($0)" }
    let problems: [String] = diagnosis.problems.map(Self.describe)
    let count: String =
      problems.isEmpty ? "No problem" : problems.count == 1 ? "1 problem" : "\(problems.count) problems"
    let aside: String =
      problems.isEmpty && !warnings.isEmpty ? ", but see the warning\(warnings.count == 1 ? "" : "s")" : ""
    let next: String? = diagnosis.node.flatMap {
      problems.isEmpty ? "; while this node runs, test that on one of them with 'doctor \($0.address)'" : nil
    }
    return Self.paragraphs(Self.first(Self.listLimit, of: warnings, "warnings"))
      + Self.first(Self.problemLimit, of: problems, "problems").map { $0 + "\n" }.joined()
      + Self.paragraphs(["\(count) found\(aside). Not checked: \(diagnosis.notChecked)\(next ?? "")."])
  }

  private static func describe(_ problem: Diagnosis.Problem) -> String {
    // The further lines of an error in the configuration point at a column. They have no text from the network.
    let lines: [Substring] =
      problem.kind == "configuration" ? problem.message.split(separator: "\n") : [problem.message[...]]
    let subject: String = list(problem.affected)
    let isNamed: Bool = subject.isEmpty || problem.message.hasPrefix(subject)
    return
      ([wrapped("problem: \(isNamed ? "" : "\(subject): ")\(lines.first ?? "")")] + lines.dropFirst().map(String.init))
      .joined(separator: "\n")
  }

  private static func name(_ name: String, limit: Int = 32) -> String { UntrustedText.excerpt(name, limit: limit) }

  private static func list(_ items: [String]) -> String {
    guard items.count > listLimit + 1 else { return items.joined(separator: ", ") }
    return items.prefix(listLimit).joined(separator: ", ") + " and \(items.count - listLimit) more"
  }

  /// Returns the first lines, and the number of the others.
  private static func first(_ limit: Int, of lines: [String], _ noun: String) -> [String] {
    guard lines.count > limit + 1 else { return lines }
    return lines.prefix(limit) + ["\(lines.count - limit) more \(noun); use --json to see all"]
  }

  private static func paragraphs(_ lines: [String]) -> String { lines.map { wrapped($0) + "\n" }.joined() }

  /// Returns a line without control characters, with indented continuations.
  private static func wrapped(_ line: String) -> String {
    UntrustedText.excerpt(line, limit: 1000).wrapped(to: width - 2).joined(separator: "\n  ")
  }
}
