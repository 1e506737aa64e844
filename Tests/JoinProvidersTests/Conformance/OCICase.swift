import JoinDiscovery
import JoinTestKit

extension ConformanceCase {
  /// A case with an API key in the entry.
  static let oci = oci(name: "oci", entry: "\(FakeOCI.entry) \(FakeOCI.apiKey)", files: [:])

  /// A case with an API key in a configuration file.
  static let ociProfile = oci(
    name: "oci-profile", entry: "\(FakeOCI.entry) config_file=/config profile=ops", files: ["/config": FakeOCI.config])

  private static func oci(name: String, entry: String, files: [String: String]) -> ConformanceCase {
    ConformanceCase(
      name: name, entry: entry, paging: .token,
      // The first line is not part of the key. Tests check that no output contains `canary`.
      files: files.merging(["/key.pem": "canary-key\n\(FakeOCI.privateKey)"]) { $1 },
      nonPageResponse: FakeOCI.networkResponse,
      page: { page in
        let headers = page.nextToken.map { [(name: "opc-next-page", value: $0)] } ?? []
        return .text(200, headers: headers, "[\(page.addresses.map(FakeOCI.instance).joined(separator: ","))]")
      },
      emptyList: "[]", nullList: "null",
      // The second instance has no VNIC.
      listWithIncompleteMachines: "[null,\(FakeOCI.instance("none")),\(FakeOCI.instance("10.0.0.9"))]",
      errorBody: { status, message in #"{"code":"Code\#(status)","message":"\#(message)"}"# })
  }
}

/// An entry for Oracle Cloud, and responses of the service. Each instance has one VNIC. The IDs of both end in the
/// private address of the instance.
enum FakeOCI {
  static let entry =
    "provider=oci region=us-ashburn-1 compartment_id=ocid1.compartment.oc1..c tag_key=dkron "
    + "tag_value=server"
  static let apiKey =
    "tenancy=ocid1.tenancy.oc1..t user=ocid1.user.oc1..u key_file=/key.pem "
    + "fingerprint=b4:fd:fa:e0:39:99:73:63:ca:8b:e0:fa:46:f3:f2:38"
  static let config = """
    [DEFAULT]
    tenancy = ocid1.tenancy.oc1..t
    region = us-phoenix-1
    key_file = /key.pem
    [ops]
    user = ocid1.user.oc1..u
    fingerprint = b4:fd:fa:e0:39:99:73:63:ca:8b:e0:fa:46:f3:f2:38
    pass_phrase = canary-passphrase-0123456789
    """
  static var privateKey: String { (try? Fixture.text("triton/key.pem")) ?? "" }

  static func instance(_ address: String) -> String {
    """
    {"id":"ocid1.instance.oc1.iad.\(address)","displayName":"web-\(address)","lifecycleState":"RUNNING",\
    "freeformTags":{"dkron":"server"},"definedTags":{"Operations":{"CostCenter":"42","Level":1,"Owner":null}}}
    """
  }

  /// Returns the list of VNIC attachments or private addresses for the instances with the addresses 10.0.0.1 to
  /// 10.0.0.20; nil for any other request.
  static func networkResponse(to request: CloudRequest) -> HTTPResponse? {
    let addresses = (1...20).map { "10.0.0.\($0)" }
    if request.url.contains("/vnicAttachments?") {
      return .text(200, "[\(addresses.map { attachment(of: $0, vnic: $0) }.joined(separator: ","))]")
    }
    guard request.url.contains("/privateIps?") else { return nil }
    let rows = addresses.map {
      #"{"vnicId":"ocid1.vnic.oc1.iad.\#($0)","ipAddress":"\#($0)","isPrimary":true}"#
    }
    return .text(200, "[\(rows.joined(separator: ","))]")
  }

  static func attachment(of instance: String, vnic: String) -> String {
    """
    {"instanceId":"ocid1.instance.oc1.iad.\(instance)","vnicId":"ocid1.vnic.oc1.iad.\(vnic)",\
    "subnetId":"ocid1.subnet.oc1.iad.s","lifecycleState":"ATTACHED"}
    """
  }
}
