package import JoinPrimitives

/// Something that is wrong with a seed or a member. The drivers, the retry loop and `doctor` all use this value.
package struct SeedFault: Sendable, Hashable {
  package let code: Finding.Kind
  /// The summary of the finding for all nodes that have this fault.
  package let summary: String
  /// For an RPC port, this has only the error of the connection. It may contain text from the network.
  package let explanation: Explanation
  /// The name that two nodes have, if that is the fault.
  package var sharedName: String?

  package init(_ code: Finding.Kind, _ summary: String, _ explanation: Explanation) {
    self.code = code
    self.summary = summary
    self.explanation = explanation
  }

  package init(_ code: Finding.Kind, _ summary: String, cause: String, remedy: String) {
    self.init(code, summary, Explanation(cause, remedy: remedy))
  }

  /// The kind under which the fault is reported.
  package var kind: Finding.Kind { code.reported }
  /// Whether the node is down, or no route leads to it.
  package var isDown: Bool { [.refused, .timedOut, .noRoute].contains(code) }

  /// Returns the finding for a node that has this fault. `label` names the node in the output.
  package func finding(of label: String, about subjects: [Finding.Subject]) -> Finding {
    Finding(
      code, summary, details: [Finding.Detail(label, explanation, about: subjects)], subject: .nodes,
      about: sharedName.map { [.sharedName($0)] } ?? [])
  }
}

extension SeedFault {
  package static let refused: SeedFault = .init(
    .refused, "nothing listens at the address of a seed", cause: "connection refused",
    remedy: "start the node there, or check the port and its firewall")
  package static let timedOut: SeedFault = .init(
    .timedOut, "a seed does not answer", cause: "timed out",
    remedy: "check the address, and open the port in firewalls for TCP and UDP")

  /// Returns a fault without a code of its own, such as that of a user's driver.
  package static func general(_ cause: String, remedy: String = "") -> SeedFault {
    SeedFault(.joinFailed, "a seed cannot be joined", cause: cause.isEmpty ? "unknown reason" : cause, remedy: remedy)
  }

  /// Returns the fault for an error of the membership layer itself.
  package static func general(_ error: any Error) -> SeedFault {
    (error as? MembershipError).map { general($0.message, remedy: $0.remedy) } ?? general("\(error)")
  }

  /// Returns the fault of a seed that refuses this node, or that has other gossip settings.
  package static func otherCluster(_ cause: String, remedy: String = "") -> SeedFault {
    SeedFault(.refusedExchange, "a seed has another key, or other gossip settings", cause: cause, remedy: remedy)
  }

  /// Returns the fault of a seed that accepts a connection, but does not answer with gossip.
  package static func noGossip(_ cause: String, remedy: String) -> SeedFault {
    SeedFault(.noGossip, "a seed gives no gossip answer", cause: cause, remedy: remedy)
  }

  /// Returns the fault of a seed that accepts a connection, and sends nothing.
  package static func silent(at port: GossipPort) -> SeedFault {
    noGossip("connected, but no answer in time", remedy: port.remedy(ifRight: "the node there hangs"))
  }

  /// Returns the fault of a seed that closes the connection without an answer.
  package static func closed(at port: GossipPort, hasLabels: Bool = true) -> SeedFault {
    let suspect = hasLabels ? "its cluster-label differs" : nil
    return noGossip("connection closed without an answer", remedy: port.remedy(ifRight: suspect))
  }
}
