package import JoinPrimitives

// The findings that several modules supply.
extension Finding {
  /// The summary of the note that no entry leads to another node.
  package static let onlyThisNode: String = "the entries find only this node"
  /// The advice for that note.
  package static let firstNodeHint: String = "unless this is the first node of a cluster, check the entries"

  /// Returns the finding that the lookups of some entries fail.
  package static func failedLookups(_ entries: [Detail], severity: Severity = .problem) -> Finding {
    Finding(
      .lookupFailed, "lookups fail, so this node may miss members", details: entries, severity: severity,
      subject: .entries)
  }

  /// Returns the finding that members repeatedly suspect a node of having failed. `hasWorked` says whether any member
  /// has ever reached the node at `address`.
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

  /// Returns the finding that the members in `names` answer this node over TCP, but not over UDP. Returns nil if no
  /// member is affected, or only one of several. In the latter case, the fault lies with that member.
  ///
  /// `unproven` is a detail about the advertised address, to which members send their UDP answers; nil if that address
  /// has worked before. With only one member, the fault may just as well lie there, so the finding omits the detail.
  package static func udpBlocked(to names: [String], of memberCount: Int, unproven: Detail?, delay: Duration)
    -> Finding?
  {
    guard !names.isEmpty, names.count >= min(2, memberCount) else { return nil }
    let members = names.sorted().prefix(memberLimit).map {
      Detail($0, cause: "no answer over UDP", about: [.member($0)])
    }
    let remedy = "open the gossip port for UDP in both directions"
    guard let unproven, names.count > 1 else {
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

  /// Returns the finding that two live nodes have the same name.
  package static func nameConflict(_ name: String, at one: HostPort, and other: HostPort) -> Finding {
    Finding(
      .nameConflict, "name conflict: the nodes at \(one) and \(other) are both named '\(name.prefix(64))'",
      remedy: "give one of them another node-name", about: [.sharedName(name)])
  }

  /// Returns the finding that this node advertises an address that its machine does not have, and that another node
  /// answers at that address.
  package static func addressInUse(_ address: HostPort, by owner: String, advertiser: String) -> Finding {
    Finding(
      .address, "\(advertiser) advertises \(address), where another node answers ('\(owner.prefix(64))')",
      remedy: "set its advertised address (advertise-addr) to one of this machine, and restart it", delay: .seconds(10),
      about: [.ownAddress])
  }

  /// Returns the finding that the service beside a sidecar listens at `port`, but advertises a different port of this
  /// machine, where it does not answer.
  package static func wrongPort(of program: Member, listeningAt port: UInt16) -> Finding {
    let name = Product(of: program).subject
    var finding = Finding(
      .address, "\(name) listens at port \(port), but advertises \(program.endpoint), where it does not answer",
      remedy: "set its advertised address (advertise-addr) to \(HostPort(program.address, port: port)), and restart it",
      delay: .seconds(10), about: [.ownAddress])
    finding.explains = [.node(program.endpoint)]
    return finding
  }

  /// Returns the finding that a member answers gossip, but that connections to its RPC port fail with `cause`.
  package static func rpcBlocked(_ member: Member, cause: String) -> Finding {
    let endpoint = member.rpcEndpoint ?? member.endpoint
    let product = Product(of: member)
    let detail = Detail(
      "\(member.name.prefix(32))@\(endpoint)", cause: "cannot connect to the RPC port \(endpoint.port ?? 0): \(cause)",
      remedy: "open it for TCP in firewalls, publish it from the container, or correct the advertised RPC port",
      about: [.rpcPort(member.name)])
    let isWorker = product == .dkron && !member.isServer
    let summary =
      isWorker
      ? "this server cannot reach the RPC port of a worker, and so cannot send it jobs"
      : "this machine cannot reach the RPC port of a server"
    return Finding(
      .rpcBlocked, summary, details: [detail], delay: .seconds(15), topic: [member.name],
      subject: isWorker ? .workers : .nodes)
  }

  /// Returns this finding with a more precise cause if members cannot reach `program` because it listens only on
  /// loopback addresses. Otherwise, returns the finding unchanged. `program` is the service beside a sidecar.
  package func blamingLoopback(of program: Member, listeningAt listeners: Set<IPAddress>) -> Finding {
    let name = Product(of: program).subject
    guard [.unreachable, .udpBlocked].contains(kind), !program.address.isLoopback,
      let listener = listeners.min(), listeners.allSatisfy(\.isLoopback)
    else { return self }
    var finding = self
    let cause = "\(name) advertises this address, but listens only at \(HostPort(listener, port: program.port))"
    finding.details = [Detail("\(program.endpoint)", cause: cause)]
    finding.remedy = "set its bind-addr to an address that members can reach, and restart it"
    // The RPC port is bound to the same loopback address, so this finding also explains why that port is unreachable.
    finding.explains = [.rpcPort(program.name)]
    finding.code = kind == .unreachable ? .loopbackUnreachable : .loopbackUDPBlocked
    return finding
  }

  /// The maximum number of members that a finding lists. Without a limit, the list could grow with the cluster.
  static let memberLimit: Int = 100
}

extension Finding.Detail {
  /// Returns the detail that no member has reached a node over UDP at the address that the node advertises.
  package static func unprovenAddress(_ address: HostPort, of node: String) -> Finding.Detail {
    Finding.Detail(
      "\(address)", cause: "no member has reached this advertised address over UDP",
      remedy: "check the address that \(node) advertises")
  }
}
