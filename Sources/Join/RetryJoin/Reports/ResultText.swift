import JoinDiscovery
package import JoinMembership
import JoinPrimitives

// The results of entries and seeds in words, for `join-status`, the API and the JSON log.

extension RetryJoinStatus.Entry {
  /// The last result of the entry and its seeds.
  package var result: String { describe(withCauses: true) }
  /// The same without the causes of failures, for a view that shows them in a finding.
  package var shortResult: String { describe(withCauses: false) }

  /// The result of the lookup alone.
  var lookupResult: String {
    if let failure { return "failed\(nextLookup): \(failure.summary)" }
    if heldFor != nil { return paused }
    guard let answer else { return "no answer yet" }
    return answer.summary
  }

  private func describe(withCauses: Bool) -> String {
    if let failure { return "lookup failed\(nextLookup)" + (withCauses ? ": \(failure.briefExplanation)" : "") }
    guard heldFor == nil, let answer else { return lookupResult }
    if answer.found == 0 { return withCauses ? answer.summary : "nothing found" }
    guard let seeds else { return "\(answer.summary), not dialed yet" }
    guard let address = source.kind.address else { return "\(answer.summary): \(seeds.text(withCauses: withCauses))" }
    if case .failed = seeds.onlyResult, !withCauses { return "failed" }
    // Omit the address from the result, so that `dkron join-status` can combine entries with the same result in one
    // line.
    let port = seeds.refused.named.first?.port ?? seeds.timedOut.named.first?.port
    let words = seeds.onlyResult?.text ?? "being dialed"
    return address.port == nil ? words + (port.map { " at port \($0)" } ?? "") : words
  }

  /// Describes lookups that are still paused after a reload, which has discarded the error that caused the pause.
  private var paused: String { "paused\(nextLookup): the service has asked for fewer requests" }
  private var nextLookup: String { heldFor.map { ", next lookup in \($0.text)" } ?? "" }
}

extension SeedCounts {
  /// Describes the results. Returns an empty string if there were no seeds.
  func text(withCauses: Bool = true) -> String {
    func counted(_ count: Int, _ words: String) -> String? { count > 0 ? "\(count) \(words)" : nil }
    let others = rankedFaults.prefix(3)
    var texts = [
      counted(joined, "joined"), counted(notNeeded, "not needed"),
      counted(timedOut.count, "timed out (\(timedOut.words))"), counted(refused.count, "refused (\(refused.words))"),
      counted(thisNode, thisNode == 1 ? "is this node" : "are this node"),
      counted(withoutPort, "waiting for the join port (not known yet; set join-port)"),
      counted(open, "still being dialed"),
      counted(leftOut, "not dialed, because an attempt dials at most \(SeedQueue.seedLimit)"),
    ]
    // The causes come last, because they may be sentences with a remedy.
    texts += others.map { "\($1.count) failed (\($1.words))" + (withCauses ? ": \($0.explanation)" : "") }
    texts.append(counted(failedCount - others.reduce(0) { $0 + $1.seeds.count }, "for other reasons"))
    return texts.compactMap(\.self).joined(separator: ", ")
  }
}

extension DialResult {
  /// The result of one seed.
  package var text: String {
    switch self {
    case .joined(let name?): "joined: \(UntrustedText.excerpt(name))"
    case .joined(nil): "joined"
    case .notNeeded: "not needed, others were joined first"
    case .timedOut: "timed out"
    case .refused: "refused"
    case .thisNode: "this node"
    case .otherCluster(let fault), .failed(let fault): "failed: \(fault.explanation)"
    }
  }
}

extension [AttemptReport.Peer] {
  /// The first three peers as `name (address)`, followed by the number of remaining peers.
  var text: String {
    map { peer in peer.shownName.map { "\($0) (\(peer.endpoint))" } ?? "\(peer.endpoint)" }.abridged(to: 3)
  }

  /// The same as the value of a log field, with each peer as `name@address`.
  var field: String {
    let shown = prefix(3).map { peer in peer.shownName.map { "\($0)@\(peer.endpoint)" } ?? "\(peer.endpoint)" }
    return (shown + (count > 3 ? ["+\(count - 3)"] : [])).joined(separator: ",")
  }
}

extension AttemptReport.Peer {
  fileprivate var shownName: String? { name.flatMap { $0.isEmpty ? nil : UntrustedText.excerpt($0, limit: 64) } }
}

extension Duration {
  /// The duration for people, for example `250ms`, `2.3s` or `4m30s`.
  var text: String {
    let unit: Duration = self < .seconds(1) ? .milliseconds(1) : self < .seconds(60) ? .milliseconds(100) : .seconds(1)
    return GoDuration.format(unit * Int((Swift.max(self, .zero) / unit).rounded()))
  }
}
