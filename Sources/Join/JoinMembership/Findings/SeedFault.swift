package import JoinPrimitives

/// Something that is wrong with a seed or a member.
///
/// The retry loop and `doctor` both take the kind, the cause and the remedy of a seed's failure from here.
package struct SeedFault: Sendable, Hashable {
  package let kind: Finding.Kind
  /// The summary of the finding for all nodes that have this fault.
  package let summary: String
  /// For an RPC port, this has only the error of the connection. It may contain text from the network.
  package let explanation: Explanation
  /// The name that two nodes have, if that is the fault.
  package var sharedName: String?
  /// Whether the node is down, or no route leads to it.
  package private(set) var isDown: Bool

  package init(_ kind: Finding.Kind, _ summary: String, _ explanation: Explanation) {
    self.kind = kind
    self.summary = summary
    self.explanation = explanation
    isDown = kind == .refused || kind == .timedOut
  }

  package init(_ kind: Finding.Kind, _ summary: String, cause: String, remedy: String) {
    self.init(kind, summary, Explanation(cause, remedy: remedy))
  }

  /// Creates the fault for the result of a dial; nil if the dial has not failed.
  ///
  /// The reason of a result is public API, and has no field for a remedy. So it is split here, and nowhere else.
  package init?(_ result: SeedOutcome.Result) {
    switch result {
    case .joined, .notNeeded, .thisNode: return nil
    case .refused: self = .refused
    case .timedOut: self = .timedOut
    case .otherCluster(let reason): self.init(.otherCluster, "a seed refuses the join", Explanation(splitting: reason))
    case .failed(let reason): self = .unreachable(Explanation(splitting: reason))
    }
  }

  package static let refused: SeedFault = .init(
    .refused, "nothing listens at the address of a seed", cause: "refused",
    remedy: "start the node there, correct the port, or open it in firewalls")
  package static let timedOut: SeedFault = .init(
    .timedOut, "a seed does not answer", cause: "timed out",
    remedy: "check the address, and open the port in firewalls for TCP and UDP")

  /// Returns the fault for a connection that has failed for another reason than a closed port or a timeout.
  package static func unreachable(_ error: Explanation) -> SeedFault {
    let hasNoRoute = error.cause == SeedOutcome.Result.noRouteReason
    let routeRemedy = "start that machine, open the port in its firewall, or check the address and the routes"
    var fault = SeedFault(
      .unreachable, "this machine cannot reach a seed", cause: error.cause,
      remedy: hasNoRoute ? routeRemedy : error.remedy)
    fault.isDown = hasNoRoute || error.cause == SeedOutcome.Result.noNetworkReason
    return fault
  }

  /// Returns the finding for a node that has this fault. `label` names the node in the output.
  package func finding(of label: String, about subjects: [Finding.Subject]) -> Finding {
    var finding = Finding(
      kind, summary, details: [Finding.Detail(label, explanation, about: subjects)], subject: .nodes,
      about: sharedName.map { [.sharedName($0)] } ?? [])
    // Here `unreachable` means that this node cannot reach the other node, so rank it like a timeout. Elsewhere the
    // kind means that members cannot reach this node, which is much worse.
    if kind == .unreachable { finding.actsAs = .timedOut }
    return finding
  }
}
