import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A session of vCenter's SOAP API, which returns the properties of many virtual machines at once.
///
/// API: https://developer.broadcom.com/xapis/vsphere-web-services-api/latest/
struct PropertySession: Sendable {
  /// The maximum number of machines in a request.
  private static let batchSize = 500
  /// The maximum number of machines in a response.
  private static let pageSize = 100
  private static let cookiePrefix = "vmware_soap_session="
  // The managed objects that provide the API's methods. Their IDs are the same in every vCenter.
  private static let sessionManager = #"<_this type="SessionManager">SessionManager</_this>"#
  private static let propertyCollector = #"<_this type="PropertyCollector">propertyCollector</_this>"#

  private let center: VCenter
  private let cookie: Secret

  /// Reads virtual machines by their IDs, and reports them page by page.
  static func readMachines(
    _ ids: [String], at center: VCenter, report: ([VSphereMachine]) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let session = try await logIn(to: center)
    let logout = try session.request("Logout", sessionManager)
    try await center.withSession(endedBy: logout) { () throws(DiscoveryError) in
      for start in stride(from: 0, to: ids.count, by: batchSize) {
        let batch = ids[start..<min(start + batchSize, ids.count)]
        try await PaginationGuard.forEachPage(provider: VSphere.declaration.name) { token throws(DiscoveryError) in
          let page = try await session.machines(batch, after: token)
          try await report(page.machines)
          return page.token
        }
      }
    }
  }

  private static func logIn(to center: VCenter) async throws(DiscoveryError) -> PropertySession {
    guard let user = XMLText.escape(center.user), let password = XMLText.escape(center.password.reveal()) else {
      throw VSphere.error(
        .configuration, "user or password contains a control character",
        remedy: "remove that character, which an editor may not show")
    }
    var request = request(
      "Login", "\(sessionManager)<userName>\(user)</userName><password>\(password)</password><locale>en_US</locale>",
      to: center)
    request.secrets = [center.password]
    request.hasPassword = true
    let cookie = try await center.send(request) {
      ErrorClassification(vSphereSOAP: $0, user: center.user)
    } read: { response in
      let root = try XMLElement(parsing: try await response.body.collect(limit: CloudClient.textLimit))
      let cookies = response.headers.filter { $0.name.lowercased() == "set-cookie" }.map(\.value)
      guard root["Body"]?["LoginResponse"] != nil, let cookie = cookies.first(where: { $0.hasPrefix(cookiePrefix) })
      else {
        throw VSphere.error(
          .badResponse, "the response to the login contains no session cookie", remedy: VCenter.soapRemedy)
      }
      return Secret(String(cookie.prefix { $0 != ";" }))
    }
    return PropertySession(center: center, cookie: cookie)
  }

  /// Returns a page of machines. `token` comes from the previous page; nil requests the first one.
  private func machines(_ ids: ArraySlice<String>, after token: String?) async throws(DiscoveryError) -> MachinePage {
    let request: CloudRequest
    if let token {
      request = try self.request(
        "ContinueRetrievePropertiesEx", "\(Self.propertyCollector)<token>\(XMLText.escape(token) ?? "")</token>")
    } else {
      let properties = ["name", "guest.ipAddress", "guest.net", "runtime.powerState"]
        .map { "<pathSet>\($0)</pathSet>" }.joined()
      let objects = ids.compactMap(XMLText.escape).map {
        #"<objectSet><obj type="VirtualMachine">\#($0)</obj><skip>false</skip></objectSet>"#
      }.joined()
      // Without reportMissingObjectsInResults, one deleted machine makes the whole request fail.
      request = try self.request(
        "RetrievePropertiesEx",
        "\(Self.propertyCollector)<specSet><propSet><type>VirtualMachine</type><all>false</all>\(properties)</propSet>"
          + "\(objects)<reportMissingObjectsInResults>true</reportMissingObjectsInResults></specSet>"
          + "<options><maxObjects>\(Self.pageSize)</maxObjects></options>")
    }
    return try await center.send(request) {
      ErrorClassification(vSphereSOAP: $0, user: center.user)
    } read: { response in
      let reader = MachineReader()
      let parser = try XMLEventParser(outline: MachineReader.outline, consumer: reader)
      for try await chunk in response.body { try parser.feed(chunk) }
      try parser.finish()
      return try reader.finish()
    }
  }

  // MARK: - Requests

  private func request(_ method: String, _ arguments: String) throws(DiscoveryError) -> CloudRequest {
    var request = Self.request(method, arguments, to: center)
    // A response may repeat the cookie's value without its name and quotes. Error messages must mask that, too.
    let value = cookie.reveal().dropFirst(Self.cookiePrefix.count).filter { $0 != "\"" }
    request.secrets.append(Secret(value))
    return try request.authorized(by: .token(cookie, in: "Cookie"), provider: VSphere.declaration.name)
  }

  /// Creates a request that calls a method. The XML elements in `arguments` must be in the order of the API's schema.
  private static func request(_ method: String, _ arguments: String, to center: VCenter) -> CloudRequest {
    let envelope =
      #"<?xml version="1.0" encoding="UTF-8"?><e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/">"#
      + #"<e:Body><\#(method) xmlns="urn:vim25">\#(arguments)</\#(method)></e:Body></e:Envelope>"#
    // The SOAP action selects version 6.0 of the API, which all supported vCenters have.
    return CloudRequest(
      method: "POST", url: center.endpoint.url("sdk"),
      headers: [("Content-Type", #"text/xml; charset="utf-8""#), ("SOAPAction", "urn:vim25/6.0")],
      body: Array(envelope.utf8))
  }
}
