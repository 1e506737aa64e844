import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// An instance of a service that is registered in Consul or Nomad.
struct ServiceInstance: JSONObject {
  /// The IP address or host name. In Consul, it is empty if the instance has the address of its node.
  private let address: String?
  private let port: Int?
  private let tags: [String]
  /// The ID of the allocation, which is a running copy of a job's task group; nil in Consul.
  let allocationID: String?

  init(_ fields: JSONFields) throws {
    address = try fields.string("Address")
    port = try fields.int("Port")
    tags = try fields.strings("Tags")
    allocationID = try fields.string("AllocID")
  }

  /// Returns whether the instance has all of the tags. Letter case does not matter, as in Consul.
  func hasTags(_ required: [String]) -> Bool {
    let tags = Set(tags.map { $0.lowercased() })
    return required.allSatisfy { tags.contains($0.lowercased()) }
  }

  /// Returns the seed or host name for the instance, or why it is skipped. `nodeAddress` replaces an empty address.
  func result(name: String?, nodeAddress: String? = nil, isReady: Bool = true) -> RowResult {
    let text = [address, nodeAddress].lazy.compactMap(\.self).first { !$0.isEmpty }
    guard let host = text.flatMap({ try? HostPort(parsing: $0).host }) else { return .skipped("without an address") }
    let port = port.flatMap(UInt16.init(exactly:)).flatMap { $0 > 0 ? $0 : nil }
    return switch host {
    case .address(let address): .seed(Seed(address, port: port, name: name, isReady: isReady))
    case .name: .host(HostPort(host: host, port: port))
    }
  }
}

extension ErrorClassification {
  /// Classifies an error response of a Consul or Nomad agent. `location` is the option for the data center or region.
  init(agentError response: ErrorResponse, credentialsRemedy: String, location: OptionSpec) {
    self.init(statusOf: response, credentialsRemedy: credentialsRemedy)
    // The messages are `ACL not found`, `ACL token not found` and `ACL token expired`.
    if code == .denied, response.excerpt?.contains(/ACL (token )?(not found|expired)/) == true {
      remedy = "the token is mistyped, deleted, expired or from another cluster; \(credentialsRemedy)"
    }
    guard code == .serverFault else { return }
    remedy = Self.retryRemedy("see the log of the agent")
    // The messages are `No path to datacenter` and `No path to region`.
    if response.excerpt?.contains("No path to ") == true {
      code = .configuration
      remedy = "correct \(location.key), or check that the servers of the agent are connected to those there"
      isTransient = false
    }
  }
}
