import JoinDiscovery
import JoinTestKit

/// An entry for a vCenter, and its responses. By default, the virtual machines vm-1 to vm-20 have the tag.
///
/// Secrets contain the word canary, so that tests can find them in messages.
enum FakeVCenter {
  static let entry =
    "provider=vsphere category_name=dkron-role tag_name=dkron-server host=vcenter.example user=dkron@vsphere.local "
    + "password='canary-<&>-password'"
  private static let category = "urn:vmomi:InventoryServiceCategory:c1:GLOBAL"
  private static let tag = "urn:vmomi:InventoryServiceTag:t1:GLOBAL"

  /// Returns the objects that have the tag, as JSON. `others` is JSON that begins with a comma.
  static func objects(machines: Int, others: String = "") -> String {
    (1...machines).map { #"{"type":"VirtualMachine","id":"vm-\#($0)"}"# }.joined(separator: ",") + others
  }

  static func isLogout(_ request: CloudRequest) -> Bool {
    request.method == "DELETE" || soapMethod(of: request) == "Logout"
  }

  /// Returns the method that a request to the SOAP API calls, for example `Login`; nil for other requests.
  static func soapMethod(of request: CloudRequest) -> String? {
    guard request.url.hasSuffix("/sdk") else { return nil }
    let body = String(decoding: request.body, as: UTF8.self)
    return body.firstRange(of: "<e:Body><").map { String(body[$0.upperBound...].prefix { $0 != " " }) }
  }

  /// Returns the response to a request; nil for a request for the properties of machines. A legacy vCenter has no API
  /// under `/api`.
  static func response(
    _ request: CloudRequest, isLegacy: Bool = false, objects: String = objects(machines: 20)
  ) -> HTTPResponse? {
    switch soapMethod(of: request) {
    case "Login":
      .text(
        200, headers: [("Set-Cookie", #"vmware_soap_session="canary-cookie-0123"; Path=/; HttpOnly; Secure"#)],
        soap("<LoginResponse><returnval><key>canary-key-0123</key></returnval></LoginResponse>"))
    case "Logout": .text(200, soap("<LogoutResponse/>"))
    case nil: restResponse(request, isLegacy: isLegacy, objects: objects)
    default: nil
    }
  }

  private static func restResponse(_ request: CloudRequest, isLegacy: Bool, objects: String) -> HTTPResponse {
    let host = "https://vcenter.example"
    let tagging = "\(host)/\(isLegacy ? "rest/com/vmware" : "api")/cis/tagging"
    let idPrefix = isLegacy ? "id:" : ""
    let action = isLegacy ? "~action" : "action"
    let body: String
    switch "\(request.method) \(request.url)" {
    case "POST \(host)/\(isLegacy ? "rest/com/vmware/cis" : "api")/session": body = #""canary-session-0123""#
    case "DELETE \(host)/\(isLegacy ? "rest/com/vmware/cis" : "api")/session": return .text(200, "")
    // The first category was deleted after it was listed, so a request for it returns 404.
    case "GET \(tagging)/category": body = #"["urn:other:GLOBAL","\#(category)"]"#
    case "GET \(tagging)/category/\(idPrefix)\(category)": body = #"{"id":"c","name":"dkron-role"}"#
    case "POST \(tagging)/tag\(isLegacy ? "/id:\(category)" : "")?\(action)=list-tags-for-category":
      body = #"["\#(tag)"]"#
    case "GET \(tagging)/tag/\(idPrefix)\(tag)": body = #"{"id":"t","name":"dkron-server"}"#
    case "POST \(tagging)/tag-association/\(idPrefix)\(tag)?\(action)=list-attached-objects": body = "[\(objects)]"
    default: return .text(404, #"{"error_type":"NOT_FOUND","messages":[]}"#)
    }
    return .text(200, isLegacy ? #"{"value":\#(body)}"# : body)
  }

  // MARK: - SOAP

  /// Returns a page of running machines. The machine with the address 10.0.0.7 has the ID vm-7.
  static func page(_ addresses: [String], token: String? = nil) -> HTTPResponse {
    let machines = addresses.map { machine("vm-\($0.split(separator: ".").last ?? "")", adapters: adapter($0)) }
    return .text(200, properties(machines.joined(), token: token))
  }

  /// Returns the body of a response with the properties of machines.
  static func properties(_ machines: String, token: String? = nil) -> String {
    let token = token.map { "<token>\($0)</token>" } ?? ""
    return soap(
      #"<RetrievePropertiesExResponse xmlns="urn:vim25"><returnval>\#(token)\#(machines)</returnval>"#
        + "</RetrievePropertiesExResponse>")
  }

  /// Returns the properties of a machine. A vCenter leaves out the primary address if it knows none.
  static func machine(
    _ id: String, adapters: String, primaryAddress: String? = nil, powerState: String = "poweredOn"
  ) -> String {
    let primary = primaryAddress.map { "<propSet><name>guest.ipAddress</name><val>\($0)</val></propSet>" } ?? ""
    return """
      <objects><obj type="VirtualMachine">\(id)</obj>\(primary)
      <propSet><name>name</name><val xsi:type="xsd:string">n-\(id)</val>
      </propSet><propSet><name>guest.net</name><val xsi:type="ArrayOfGuestNicInfo">
        \(adapters)
      </val></propSet><propSet><name>runtime.powerState</name><val>\(powerState)</val></propSet></objects>
      """
  }

  /// Returns a machine whose properties are missing because of an error.
  static func machine(_ id: String, error: String) -> String {
    "<objects><obj>\(id)</obj><missingSet><path>guest.net</path><fault><fault xsi:type='\(error)'/>"
      + "<localizedMessage/></fault></missingSet></objects>"
  }

  /// Returns a network adapter. If `isGuestOnly` is true, it exists only in the guest OS, like a bridge.
  static func adapter(_ addresses: String..., isGuestOnly: Bool = false, isConnected: Bool = true) -> String {
    let configured = addresses.map {
      "<ipAddress><ipAddress>\($0)</ipAddress><prefixLength>24</prefixLength><state>preferred</state></ipAddress>"
    }
    return """
      <GuestNicInfo>\(isGuestOnly ? "" : "<network>VM Network</network>")
      \(addresses.map { "<ipAddress>\($0)</ipAddress>" }.joined())
      <connected>\(isConnected)</connected><deviceConfigId>\(isGuestOnly ? -1 : 4000)</deviceConfigId>
      <ipConfig>\(configured.joined())</ipConfig></GuestNicInfo>
      """
  }

  /// Returns an error of a type such as `InvalidLogin`.
  static func fault(_ type: String, _ message: String) -> String {
    fault(detail: #"<\#(type)Fault xmlns="urn:vim25" xsi:type="\#(type)"/>"#, message)
  }

  static func fault(detail: String, _ message: String) -> String {
    soap(
      "<e:Fault><faultcode>ServerFaultCode</faultcode><faultstring>\(message)</faultstring>"
        + "<detail>\(detail)</detail></e:Fault>")
  }

  /// Returns a SOAP message with a body.
  static func soap(_ body: String) -> String {
    """
    <?xml version="1.0" encoding="UTF-8"?>
    <e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"
     xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"><e:Body>\(body)</e:Body></e:Envelope>
    """
  }
}
