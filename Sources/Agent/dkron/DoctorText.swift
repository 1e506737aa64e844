import DkronAgent
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import LocalSystem

/// Formats the report of `dkron doctor` as text. The text is 80 columns wide, and fits on about one screen regardless
/// of the number of seeds.
struct DoctorText {
  /// The maximum number of rows in the table of seeds. If there are more seeds than this, similar seeds share a row.
  private static let rowLimit: Int = 10
  /// The number of items shown when a long list of entries, clusters, regions or names is shortened.
  private static let listLimit: Int = 3

  private let report: DoctorReport
  private let palette: Palette

  init(_ report: DoctorReport, palette: Palette = .plain) {
    self.report = report
    self.palette = palette
  }

  var text: String {
    if report.isUndecided { return findings }
    let parts: [String] = [Self.paragraphs(head + entries), seedTable, Self.paragraphs(clusters), end]
    return parts.filter { !$0.isEmpty }.joined(separator: "\n")
  }

  private var head: [String] {
    let settings: String = "settings: \(report.settings)"
    guard let membership = report.membership else { return [settings] }
    let key: String? = report.encrypted.map { $0 ? "with a key" : "without a key" }
    let facts: [String?] = [
      report.config ?? "no file", membership == "gossip" ? nil : "membership \(membership)", key,
    ]
    let node: String? = report.node.map { node in
      node.product.map { "this node: \($0) \(Self.name(node.name)) advertises \(node.address)" }
        ?? "this node: \(Self.name(node.name)) \(node.isRunning ? "advertises" : "would advertise") \(node.address)"
    }
    return [settings, "configuration: " + facts.compactMap(\.self).joined(separator: ", ")] + [node].compactMap(\.self)
  }

  private var entries: [String] {
    let named: Set<String> = report.diagnosis.namedSubjects
    let lines: [String] = report.entries.filter { !$0.isAddress && !named.contains($0.entry.excerpt()) }
      .map { "entry \($0.entry): \($0.result)" }
    return Self.first(Self.listLimit, of: lines, "entries")
  }

  private var seedTable: String {
    if report.seeds.isEmpty { return "" }
    let showsClusters: Bool = report.clusters.count > 1
    // Give each cluster its own rows only if there are few clusters. Otherwise those rows would crowd out other
    // results.
    let separatesClusters: Bool = report.clusters.count <= Self.listLimit
    let groups: [[DoctorReport.Seed]] = Dictionary(grouping: report.seeds.indices) { index -> [String] in
      let seed: DoctorReport.Seed = report.seeds[index]
      if report.seeds.count <= Self.rowLimit { return [seed.address] }
      return [seed.result, seed.product ?? "", separatesClusters ? "\(seed.cluster ?? 0)" : ""]
    }.values.sorted { $0[0] < $1[0] }.map { $0.map { report.seeds[$0] } }
    var rows: [[String]] = groups.prefix(Self.rowLimit).map { group in
      let (seed, more): (DoctorReport.Seed, String) = (group[0], group.count > 1 ? " +\(group.count - 1)" : "")
      let cluster: String =
        group.allSatisfy { $0.cluster == seed.cluster } ? seed.cluster.map(String.init) ?? "" : "several"
      let result: String = seed.result.replacing("_", with: " ").replacing("udp", with: "UDP").replacing(
        "mtu", with: "MTU")
      // A node that looks like Serf may also be a dkron agent. Both use the same protocol, and cannot be told apart.
      let product: String? = seed.product == "Serf" ? "dkron or Serf" : seed.product
      return [seed.address + more, seed.name ?? "", product ?? ""] + (showsClusters ? [cluster] : []) + [result]
    }
    rows.insert(["SEED", "NAME", "PRODUCT"] + (showsClusters ? ["CLUSTER"] : []) + ["RESULT"], at: 0)
    // Shorten the names to fit the width that the other columns leave free.
    let used: Int = rows[0].indices.filter { $0 != 1 }.map { column in (rows.map(\.[column].count).max() ?? 0) + 2 }
      .reduce(0, +)
    for index in rows.indices {
      rows[index][1] = Self.name(rows[index][1], limit: max(8, FindingText.terminalWidth - used - 1))
    }
    let hidden: Int = groups.dropFirst(Self.rowLimit).joined().count
    let table = TextTable(rows)
    let results = zip(rows.dropFirst(), groups).map { row, seeds in
      let (line, result) = (table.line(row).dropLast(), row[row.count - 1])
      let isFine = ["ok", "this_node"].contains(seeds[0].result)
      return "\(line.dropLast(result.count))\(palette.paint(result, as: isFine ? nil : .problem))\n"
    }
    return table.line(rows[0]) + results.joined() + (hidden > 0 ? "\(hidden) more seeds; use --json to see all\n" : "")
  }

  private var clusters: [String] {
    let lines: [String] = report.clusters.enumerated().map { index, cluster in
      let parts: [String] = [(cluster.members, "member"), (cluster.servers, "server")].filter { !$0.0.isEmpty }.map {
        "\($0.count) \($1)\($0.count == 1 ? "" : "s") (\(Self.list($0.map { Self.name($0) })))"
      }
      return "cluster\(report.clusters.count > 1 ? " \(index + 1)" : ""): \(parts.joined(separator: ", "))"
    }
    let (tested, passed): (Int, Int) = (report.members.count, report.members.count { $0.result == "ok" })
    return Self.first(Self.listLimit, of: lines, "clusters")
      + (tested == 0 ? [] : ["further tests of members: \(passed) of \(tested) ok"])
      + Self.first(Self.listLimit, of: report.votes.map(\.summary), "regions")
  }

  private var findings: String {
    FindingText(palette: palette, width: FindingText.terminalWidth).text(of: report.diagnosis)
  }

  private var end: String {
    let diagnosis = report.diagnosis
    let (count, aside) = Self.result(of: diagnosis)
    // For Dkron, suggest running the test on a server, because only servers connect to the RPC port of a worker.
    let tester = report.node?.product == Product.dkron.name ? "a server" : "one of them"
    let next: String? = report.node.flatMap {
      diagnosis.severity == nil
        ? "; while this node runs, test that on \(tester) with '\(ProgramName.current) doctor \($0.address.shellWord)'"
        : nil
    }
    let result = Self.paragraphs(["\(count)\(aside). Not checked: \(report.notChecked)\(next ?? "")."])
    let denial = "This user may not ask the running agent; \(ProcessUser.commandRemedy)."
    return findings + palette.paint(count, as: diagnosis.severity) + result.dropFirst(count.count)
      + (report.isAgentDenied == true ? palette.paint(denial, as: .pending) + "\n" : "")
  }

  /// Returns the summary sentence in two parts. `count` says how many findings have the highest severity, as in "2
  /// problems found". `rest` is the remainder of the sentence.
  private static func result(of diagnosis: Diagnosis) -> (count: String, rest: String) {
    let count = diagnosis.findings.count { $0.severity == diagnosis.severity ?? .note }
    let worst = count == 1 ? "" : "; the worst: \(diagnosis.headline)"
    return switch diagnosis.severity {
    case .problem: ("\(count) problem\(count == 1 ? "" : "s") found", worst)
    case .pending: ("\(count) finding\(count == 1 ? " is" : "s are") pending", worst)
    case .note, nil: ("No problem found", count == 0 ? "" : ", but see the note\(count == 1 ? "" : "s")")
    }
  }

  private static func name(_ name: String, limit: Int = 32) -> String { UntrustedText.excerpt(name, limit: limit) }

  private static func list(_ items: [String]) -> String {
    guard items.count > listLimit + 1 else { return items.joined(separator: ", ") }
    return items.abridged(to: listLimit)
  }

  /// Returns the first `limit` lines, followed by a line that says how many were omitted. If only one line would be
  /// omitted, returns all lines.
  private static func first(_ limit: Int, of lines: [String], _ noun: String) -> [String] {
    guard lines.count > limit + 1 else { return lines }
    return lines.prefix(limit) + ["\(lines.count - limit) more \(noun); use --json to see all"]
  }

  /// Makes lines free of control characters, and wraps them to the terminal width. Continuation lines are indented.
  private static func paragraphs(_ lines: [String]) -> String {
    let cleanLines = lines.map { UntrustedText.excerpt($0, limit: 1000) }
    return cleanLines.map { $0.wrapped(to: FindingText.terminalWidth, indent: "  ") + "\n" }.joined()
  }
}
