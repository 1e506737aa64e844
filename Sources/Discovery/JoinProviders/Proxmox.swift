import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds virtual machines and containers of a Proxmox VE cluster by tag.
///
/// API: https://pve.proxmox.com/pve-docs/api-viewer/
enum Proxmox: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "proxmox", title: "Proxmox VE", summary: "Finds running virtual machines and containers by tag.",
    options: [url.spec, tagName.spec, apiToken.spec, addressType.spec] + MachineFilter.options + tls.specs,
    rules: [.requiredUnless("tag_name", anyOf: ["tag."]), TLSSettings.rule],
    example: "provider=proxmox url=https://pve.example:8006 tag_name=dkron api_token=@env:PROXMOX_VE_API_TOKEN"
  ).whenEmpty {
    .machines(
      withPlainTags: $0, form: "NAME-VALUE", "check the spelling of the tag, and which machines the token may see"
    )
    .ifSkipped(unreachableNode, "check that their node runs, and that pvecm status lists it")
    .ifSkipped(disabledAgent, "enable QEMU Guest Agent in their options, then stop and start them")
    .ifSkipped(silentAgent, "check that qemu-guest-agent is installed in them, and that it runs")
    .ifSkipped(refusingAgent, "allow the command guest-network-get-interfaces in their guest agent, or update it")
    .ifSkipped(
      unexplainedError, "test the guest agent of a virtual machine with qm agent ID ping, or see the node's log")
  }

  private static let unreachableNode: String = "on an unreachable node"
  private static let disabledAgent: String = "with the guest agent turned off"
  private static let silentAgent: String = "without a guest agent"
  private static let refusingAgent: String = "with a guest agent that refuses the request"
  private static let unexplainedError: String = "not readable because of an error"

  static let url = ProviderOption<ServiceEndpoint>.endpoint("url", "The URL of a node, for example https://pve:8006.")
    .apiPath("api2/json").required.environment("PROXMOX_VE_ENDPOINT")
  static let tagName = ProviderOption.text("tag_name", "The tag of the machines.")
  static let apiToken = ProviderOption.secret("api_token", "An API token, written as USER@REALM!NAME=SECRET.")
    .required.environment("PROXMOX_VE_API_TOKEN")
  static let addressType = ProviderOption<AddressType>.addressType
  static let tls: TLSSettings = TLSSettings { $0.insecure.spec.environment = ["PROXMOX_VE_INSECURE"] }

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let tag = options[tagName]
    let filter = try MachineFilter(options, addressType: addressType)
    let api = try API(options, in: context)

    var others = try await api.get(LossyArray<Machine>.self, at: "cluster/resources", query: [("type", "vm")])
    let seesNothing: Bool = others.countIncludingInvalid == 0
    let machines = others.removeElements { $0.hasTags(tag, filter) && $0.status == "running" }
    var page = SeedPage(others, origin: "token from \(options.origin(of: apiToken))") { machine in
      guard machine.hasTags(tag, filter) else { return .skipped(SkipReason.withoutTag) }
      return .skipped(machine.status == "unknown" ? unreachableNode : SkipReason.notRunning)
    }
    if seesNothing { page.emptyCause = "the token sees no machines; give it the privilege VM.Audit" }
    page.rowCount += machines.count
    let (results, failures) = try await machines.concurrentMap { machine throws(DiscoveryError) in
      // The API returns the addresses of only one machine per request.
      if filter.addressType == .hostname { return filter.result(name: machine.name, addresses: []) }
      do throws(DiscoveryError) {
        // Only a subnet shows that the members use a VPN.
        guard let addresses = try await api.addresses(of: machine, includingTunnels: !filter.subnets.isEmpty) else {
          return .skipped(refusingAgent)
        }
        return filter.result(name: machine.name, addresses: addresses)
      } catch {
        guard let reason = error.response.flatMap(skipReason) else { throw error }
        return .skipped(reason)
      }
    }
    for result in results { page.add(result) }
    page.markPartial(ifSkipped: unreachableNode, disabledAgent, silentAgent, refusingAgent, unexplainedError)
    try await report(page)
    if let failure = failures.first { throw failure }
  }
}

// MARK: - Requests

extension Proxmox {
  /// Sends requests to a node, which answers for the whole cluster.
  private struct API: Sendable {
    private struct Response<Value: Decodable & Sendable>: Decodable, Sendable {
      let data: Value
    }

    private struct AgentResponse: Decodable, Sendable {
      /// The network interfaces; nil if the guest agent returned an error instead.
      let interfaces: [Interface]?

      init(from decoder: any Decoder) { interfaces = try? JSONFields(from: decoder).value("result") }
    }

    private let client: CloudClient
    private let endpoint: ServiceEndpoint
    private let authorization: Authorization

    init(_ options: ResolvedOptions, in context: DiscoveryContext) throws(DiscoveryError) {
      client = CloudClient(context, provider: declaration.name)
      endpoint = try options.require(url)
      authorization = .token(Secret("PVEAPIToken=\(try options.require(apiToken).reveal())"), in: "Authorization")
    }

    func get<Value: Decodable & Sendable>(
      _ type: Value.Type, at path: String, query: [(String, String?)] = []
    ) async throws(DiscoveryError) -> Value {
      let request = CloudRequest(
        url: endpoint.url("api2/json/\(path)", query: query), headers: [("Accept", "application/json")])
      return try await client.json(Response<Value>.self, from: request, authorizedBy: authorization, classify: classify)
        .data
    }

    /// Returns the addresses that other machines may be able to reach; nil if the guest agent of a virtual machine
    /// returned an error.
    func addresses(of machine: Machine, includingTunnels: Bool) async throws(DiscoveryError) -> [IPAddress]? {
      let path = "nodes/\(PercentEncoding.encode(machine.node))/\(PercentEncoding.encode(machine.type))/\(machine.vmid)"
      let interfaces: [Interface]?
      if machine.type == "lxc" {
        // The list is null if the container has just been stopped.
        interfaces = try await get([Interface]?.self, at: "\(path)/interfaces") ?? []
      } else {
        interfaces = try await get(AgentResponse.self, at: "\(path)/agent/network-get-interfaces").interfaces
      }
      return interfaces.map { all in
        (all.filter { $0.kind == nil } + all.filter { includingTunnels && $0.kind == .tunnel }).flatMap(\.addresses)
      }
    }
  }

  static func classify(_ response: ErrorResponse) -> ErrorClassification? {
    var classification = ErrorClassification(
      statusOf: response,
      credentialsRemedy: response.status == 401
        ? "check api_token: it consists of the token ID and the secret, as in USER@REALM!NAME=SECRET"
        : "give the token the privileges VM.Audit and VM.GuestAgent.Audit, or VM.Monitor before version 9")
    if skipReason(for: response) != nil { classification.isTransient = false }
    return classification
  }

  /// Returns why a machine is skipped if the error response is about this machine or its node; nil for other errors.
  private static func skipReason(for response: ErrorResponse) -> String? {
    // The node that received the request uses these statuses if it cannot reach the node of the machine.
    if (595...599).contains(response.status) { return unreachableNode }
    let body = response.document
    guard response.status == 500, case .object = body else { return nil }
    // Old versions of Proxmox VE send the message only in the status line.
    guard let message = body.string("message") else { return unexplainedError }
    if message.contains("No QEMU guest agent configured") { return disabledAgent }
    // `QEMU guest agent is not running`, or `VM 100 qmp command 'guest-network-get-interfaces' failed - got timeout`.
    if message.contains("guest") { return silentAgent }
    if message.contains("not running") { return SkipReason.notRunning }
    return message.contains("does not exist") ? "moved or deleted" : nil
  }
}

// MARK: - Responses

extension Proxmox {
  private struct Machine: Decodable, Sendable {
    let vmid: Int
    /// `qemu` for a virtual machine, `lxc` for a container.
    let type: String
    let node: String
    let name: String?
    let status: String?
    /// The tags, usually separated by semicolons.
    let tags: String?

    /// Returns whether the machine has the tag, and those of the filter. In Proxmox VE, a tag contains neither a colon
    /// nor an equals sign, so `tag.role=server` stands for the tag `role-server`.
    func hasTags(_ tag: String?, _ filter: MachineFilter) -> Bool {
      let tags = (tags ?? "").lowercased().split { ";, ".contains($0) }.map(String.init)
      func hasTag(_ tag: String) -> Bool { tags.contains(tag.lowercased()) }
      return tag.map(hasTag) ?? true
        && filter.tags.allSatisfy { key, values in values.contains { hasTag("\(key)-\($0)") } }
    }
  }

  private struct Interface: JSONObject {
    /// The kind of the interface, if software in the machine has created it.
    let kind: VirtualInterface?
    let addresses: [IPAddress]

    init(_ fields: JSONFields) throws {
      kind = try fields.string("name").flatMap(VirtualInterface.init)
      let listed = try fields.objects("ip-addresses").map { try $0.string("ip-address") }
      // Before version 8.4, containers have only `inet` and `inet6`.
      addresses = IPAddress.all(in: try listed.isEmpty ? [fields.string("inet"), fields.string("inet6")] : listed)
    }
  }
}
