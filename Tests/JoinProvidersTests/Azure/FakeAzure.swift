import JoinDiscovery
import JoinTestKit

/// The services of Azure: Microsoft Entra ID, the Resource Manager and the endpoint for managed identities.
struct FakeAzure: Sendable {
  /// An entry without credentials.
  static let entry = "provider=azure tag_name=dkron tag_value=server subscription_id=sub-1"
  static let entryWithSecret = "\(entry) tenant_id=t-1 client_id=c-1 secret_access_key=canary-secret"

  /// Secrets in tests contain the word "canary", so that tests can search logs and errors for them.
  static let accessToken = "canary-azure-token"
  /// The body of a response with an access token.
  static let tokenResponse = #"{"token_type":"Bearer","expires_in":3599,"access_token":"\#(accessToken)"}"#

  // The ends of the URLs of the lists.
  static let interfacesPath = "/providers/Microsoft.Network/networkInterfaces?api-version=2023-09-01"
  static let publicAddressesPath = "/providers/Microsoft.Network/publicIPAddresses?api-version=2023-09-01"
  static let machinesPath = "/providers/Microsoft.Compute/virtualMachines?api-version=2023-09-01"
  static let machineStatesPath = "\(machinesPath)&statusOnly=true"
  static let scaleSetsPath = "/providers/Microsoft.Compute/virtualMachineScaleSets?api-version=2023-09-01"

  /// The responses with lists, by the end of their URL. Other lists do not exist, except that all machines are running.
  var lists = [FakeAzure.interfacesPath: FakeAzure.page(["10.0.0.1"])]
  /// The response to token requests of a managed identity; nil if this machine is not in Azure.
  var managedIdentity: HTTPResponse?
  /// The answer of the metadata service to the question for its cloud.
  var environment = HTTPResponse.text(200, "AzurePublicCloud")
  /// How long the response with the token takes.
  var tokenDelay = Duration.zero

  /// Returns a page with network interfaces that have these addresses and the tag `dkron=server`.
  static func page(_ addresses: [String], next: String? = nil) -> String {
    list(addresses.map { interface($0) }, next: next)
  }

  static func list(_ rows: [String], next: String? = nil) -> String {
    #"{"value":[\#(rows.joined(separator: ","))]\#(next.map { #","nextLink":"\#($0)""# } ?? "")}"#
  }

  /// Returns a network interface. By default, the name of its machine is the address.
  static func interface(
    _ address: String, machine: String? = nil, isPrimary: Bool = true, tags: String = #"{"dkron":"server"}"#,
    dnsSettings: String = "null"
  ) -> String {
    """
    {"id":"/subscriptions/s/nic-\(address)","tags":\(tags),"properties":{"primary":\(isPrimary),
    "dnsSettings":\(dnsSettings),"virtualMachine":{"id":"\(machineID(machine ?? address))"},
    "ipConfigurations":[{"properties":{"primary":true,"privateIPAddress":"\(address)"}}]}}
    """
  }

  static func machineID(_ name: String) -> String {
    "/subscriptions/s/resourceGroups/rg/providers/Microsoft.Compute/virtualMachines/\(name)"
  }

  static func error(_ status: Int, _ code: String) -> HTTPResponse {
    .text(status, #"{"error":{"code":"\#(code)","message":"message from Azure"}}"#)
  }

  func response(to request: CloudRequest) throws(HTTPTransportError) -> HTTPResponse {
    if request.url.hasSuffix("/oauth2/v2.0/token") { return .text(200, Self.tokenResponse) }
    if request.url.hasPrefix("http://") {
      guard let managedIdentity else { throw HTTPTransportError(.timedOut, "no response from 169.254.169.254:80") }
      if request.headers.isEmpty { return .text(400, #"{"error":"invalid_request"}"#) }
      if request.url.contains("/metadata/instance/compute/azEnvironment?") { return environment }
      guard tokenDelay < request.timeout else {
        throw HTTPTransportError(.timedOut, "no answer in time", cause: .stalled)
      }
      return managedIdentity
    }
    if let list = lists.first(where: { request.url.hasSuffix($0.key) }) { return .text(200, list.value) }
    guard Self.asksForStates(request) else { return Self.error(404, "NotFound") }
    let machines = lists.values.flatMap { $0.matches(of: /"virtualMachine":\s*\{\s*"id":\s*"([^"]+)"/) }
    return .text(200, Self.list(machines.map { Self.machine(id: String($0.1), state: "running") }))
  }

  static func asksForStates(_ request: CloudRequest) -> Bool {
    request.url.hasSuffix(machineStatesPath) || request.url.hasSuffix("$expand=instanceView")
  }

  /// Returns a machine as the lists with power states have it.
  static func machine(id: String, state: String) -> String {
    """
    {"id":"\(id)","properties":{"instanceView":{"statuses":[
    {"code":"ProvisioningState/succeeded"},{"code":"PowerState/\(state)"}]}}}
    """
  }

  var transport: ScriptedTransport {
    ScriptedTransport { request throws(HTTPTransportError) in try response(to: request) }
  }
}
