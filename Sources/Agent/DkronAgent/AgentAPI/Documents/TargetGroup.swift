package import JoinMembership
package import JoinPrimitives

/// A target in the format of Prometheus' `file_sd` and `http_sd`
/// (https://prometheus.io/docs/prometheus/latest/http_sd/).
package struct TargetGroup: Encodable, Sendable, Hashable {
  private let targets: [String]
  let labels: [String: String]

  /// Creates the target for a seed. Its label is the name in the cloud or in DNS.
  package init(_ seed: Seed) {
    // Prometheus needs the brackets even without a port.
    let isBareIPv6 = seed.port == nil && seed.address.family == .v6
    targets = [isBareIPv6 ? "[\(seed.address)]" : "\(seed.endpoint)"]
    labels = seed.name.map { ["__meta_dkron_name": $0] } ?? [:]
  }

  /// Creates the target for a program on the machine of a member.
  package init(_ member: Member, port: UInt16) {
    var labels = ["__meta_dkron_name": member.name, "__meta_dkron_status": member.status.rawValue]
    for (tag, value) in member.tags.sorted(by: { $0.key < $1.key }) {
      // Other characters are not allowed in a label.
      let name = tag.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" }
      labels["__meta_dkron_tag_\(String(name))"] = value
    }
    self.labels = labels
    targets = ["\(HostPort(member.address, port: port))"]
  }

  /// Returns the JSON of a target from that of its labels.
  static func json(labels: String, target: HostPort) -> String {
    #"{"labels":\#(labels),"targets":[\#(target.description.jsonString)]}"#
  }
}
