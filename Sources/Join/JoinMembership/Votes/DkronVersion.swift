/// The version of a release of Dkron.
struct DkronVersion: Comparable, CustomStringConvertible {
  private let numbers: [UInt16]

  private init(_ numbers: [UInt16]) {
    self.numbers = numbers
  }

  /// Reads the member's `version` tag. Returns nil unless it has three numbers, as that of a release does.
  init?(of member: Member) {
    guard member.isDkron, let text = member.tags["version"]?.trimmingPrefix("v") else { return nil }
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    numbers = parts.compactMap { UInt16($0) }
    guard parts.count == 3, numbers.count == 3 else { return nil }
  }

  /// Whether this is Dkron 3, whose Raft does not learn the addresses of the servers from gossip.
  var isVersion3: Bool { numbers[0] == 3 }

  /// Whether this version uses the new names of the gRPC services, which Dkron 4.0.9 introduced. Nodes with the old
  /// names and nodes with the new names cannot send each other jobs.
  var hasRenamedServices: Bool { self >= DkronVersion([4, 0, 9]) }

  var description: String { "Dkron " + numbers.map(String.init).joined(separator: ".") }

  static func < (left: DkronVersion, right: DkronVersion) -> Bool {
    left.numbers.lexicographicallyPrecedes(right.numbers)
  }
}

extension Finding {
  /// The time that a rolling upgrade may take before a running agent reports the mixture as a problem.
  private static let upgradeTime: Duration = .seconds(600)

  /// Returns a finding if a server of the node's region cannot send jobs to a member because of their versions.
  package static func mixedVersions(in view: ClusterView) -> Finding? {
    guard let group = view.group, group.product == .dkron else { return nil }
    // Few versions are in use, so each is parsed only once, however large the cluster is.
    let byTag = Dictionary(grouping: view.live.values.filter { RaftGroup(serving: $0) == group }) { $0.tags["version"] }
    let versions = byTag.values.compactMap { members in
      DkronVersion(of: members[0]).map { (version: $0, members: members) }
    }
    guard Set(versions.map(\.version.hasRenamedServices)).count == 2,
      versions.contains(where: { $0.members.contains(where: \.isServer) })
    else { return nil }
    let details = versions.sorted { $0.version < $1.version }.prefix(memberLimit).map { version, members in
      Detail(members.map(\.name).sorted().abridged, cause: "\(version)")
    }
    return Finding(
      .mixedVersions, "the nodes of \(group) have versions that cannot send each other jobs", details: details,
      remedy: "upgrade all nodes to 4.0.9 or later", delay: upgradeTime, subject: .servers(group))
  }
}
