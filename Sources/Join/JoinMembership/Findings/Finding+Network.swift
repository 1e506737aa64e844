package import JoinPrimitives

// The findings that several modules supply.
extension Finding {
  /// The lookups of some entries fail.
  package static func failedLookups(_ entries: [Detail], severity: Severity = .problem) -> Finding {
    Finding(.lookupFailed, "lookups fail, so this node may miss members", details: entries, severity: severity)
  }

  /// Some seeds belong to another cluster. Without an obstacle, the exchange itself was refused.
  package static func otherCluster(_ seeds: [Detail], because obstacle: JoinObstacle?) -> Finding {
    let summary = obstacle?.summary ?? "a seed has another key, or other gossip settings"
    // While entries are changed, they may find two clusters for a moment.
    var finding = Finding(.otherCluster, summary, details: seeds, delay: .seconds(20))
    // A test tells more exactly why an exchange is refused.
    if obstacle == nil { finding.ownDepth = .cluster }
    return finding
  }

  /// Members suspect a node again and again. `hasWorked` says whether one has ever reached it at its address.
  package static func unreachable(_ node: String, at address: HostPort, hasWorked: Bool) -> Finding {
    let summary = "members cannot reach \(node), and suspect it again and again"
    guard hasWorked else {
      let remedy = "if that address is right, open its port for UDP and TCP"
      return Finding(
        .unreachable, summary, details: [.unprovenAddress(address, of: node)], remedy: remedy, explainedBy: [.address],
        about: [.ownAddress])
    }
    return Finding(
      .unreachable, summary,
      remedy: "its advertised address has worked before, so check the network and the firewall of this machine, or "
        + "give it more processor time", explainedBy: [.address], about: [.ownAddress])
  }

  /// Members answer a node only over TCP. Returns nil if a single one of several does, since that is its own problem.
  ///
  /// - Parameters:
  ///   - unproven: the advertised address, to which they send their answers, unless it has worked before.
  ///   - isAddressDoubtful: whether that address looks wrong on this machine. If not, and there is only one member, the
  ///     fault can just as well be on that member's side. The finding then does not name the address.
  package static func udpBlocked(
    to names: [String], of memberCount: Int, unproven: Detail?, isAddressDoubtful: Bool = false, delay: Duration
  ) -> Finding? {
    guard !names.isEmpty, names.count >= min(2, memberCount) else { return nil }
    let members = names.sorted().prefix(memberLimit).map {
      Detail($0, cause: "no answer over UDP", about: [.member($0)])
    }
    let remedy = "open the gossip port for UDP in both directions"
    guard let unproven, names.count > 1 || isAddressDoubtful else {
      let subject = names.count == 1 ? "the member \(names.abridged) answers" : "members answer"
      return Finding(
        .udpBlocked, "\(subject) over TCP, but not over UDP", details: members, remedy: remedy, delay: delay,
        explainedBy: [.address], about: [.ownAddress])
    }
    return Finding(
      .udpBlocked, "no UDP packet of a member arrives at the advertised address \(unproven.subject)",
      details: [unproven] + members, remedy: "if that address is right, \(remedy)", delay: delay,
      explainedBy: [.address], about: [.ownAddress])
  }

  /// Two live nodes have one name.
  package static func nameConflict(_ name: String, at one: HostPort, and other: HostPort) -> Finding {
    Finding(
      .nameConflict, "name conflict: the nodes at \(one) and \(other) are both named '\(name.prefix(64))'",
      remedy: "give one of them another node-name", about: [.sharedName(name)])
  }

  /// Another node answers at the address that this one advertises, and this machine does not have that address.
  package static func addressInUse(_ address: HostPort, by owner: String, advertiser: String) -> Finding {
    Finding(
      .address, "\(advertiser) advertises \(address), where another node answers ('\(owner.prefix(64))')",
      remedy: "set its advertised address (advertise-addr) to one of this machine, and restart it", delay: .seconds(10),
      about: [.ownAddress])
  }

  /// A sidecar's program advertises another port of this machine than it listens at, and does not answer there.
  package static func wrongPort(of program: Member, listeningAt port: UInt16) -> Finding {
    let name = Product(of: program).subject
    var finding = Finding(
      .address, "\(name) listens at port \(port), but advertises \(program.endpoint), where it does not answer",
      remedy: "set its advertised address (advertise-addr) to \(HostPort(program.address, port: port)), and restart it",
      delay: .seconds(10), about: [.ownAddress])
    finding.explains = [.node(program.endpoint)]
    return finding
  }

  /// A member answers gossip, but a connection to its RPC port fails for this reason.
  package static func rpcBlocked(_ member: Member, cause: String) -> Finding {
    let endpoint = member.rpcEndpoint ?? member.endpoint
    let product = Product(of: member)
    let detail = Detail(
      "\(member.name.prefix(32))@\(endpoint)", cause: "cannot connect to the RPC port \(endpoint.port ?? 0): \(cause)",
      remedy: "open it for TCP in firewalls, publish it from the container, or correct the advertised RPC port",
      about: [.rpcPort(member.name)])
    let summary =
      product == .dkron && !member.isServer
      ? "this server cannot reach the RPC port of a worker, and so cannot send it jobs"
      : "this machine cannot reach the RPC port of a server"
    return Finding(.rpcBlocked, summary, details: [detail], delay: .seconds(15), topic: [member.name])
  }

  /// Returns this finding with the true cause, if packets of members do not reach a sidecar's program because that
  /// listens only on loopback.
  package func blamingLoopback(of program: Member, listeningAt listeners: Set<IPAddress>) -> Finding {
    let name = Product(of: program).subject
    guard [.unreachable, .udpBlocked].contains(kind), !program.address.isLoopback,
      let listener = listeners.min(), listeners.allSatisfy(\.isLoopback)
    else { return self }
    var finding = self
    let cause = "\(name) advertises this address, but listens only at \(HostPort(listener, port: program.port))"
    finding.details = [Detail("\(program.endpoint)", cause: cause)]
    finding.remedy = "set its bind-addr to an address that members can reach, and restart it"
    // The program opens its RPC port at the same address.
    finding.explains = [.rpcPort(program.name)]
    finding.ownDepth = .node
    return finding
  }

  /// The most members that a finding lists, if their number grows with the cluster.
  static let memberLimit: Int = 100
}

extension Finding.Detail {
  /// No packet of a member has arrived at the address that a node advertises.
  package static func unprovenAddress(_ address: HostPort, of node: String) -> Finding.Detail {
    Finding.Detail(
      "\(address)", cause: "no member has reached this advertised address over UDP",
      remedy: "check the address that \(node) advertises")
  }
}
