import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A tagged object in the inventory of a vCenter.
struct TaggedObject: Decodable, Sendable {
  /// The type, for example `VirtualMachine`, `HostSystem` or `Folder`.
  let type: String
  /// The ID, for example `vm-57`.
  let id: String
}

/// A session of vCenter's REST API. It is needed because the SOAP API has no tags.
///
/// API: https://developer.broadcom.com/xapis/vsphere-automation-api/latest/
struct TaggingSession: Sendable {
  /// The maximum number of concurrent requests.
  private static let concurrentRequests = 8

  private let center: VCenter
  private let sessionID: Secret
  private let api: RESTAPI

  /// Logs in, and returns the objects with a tag.
  static func objects(
    withTag tag: String, in category: String, at center: VCenter
  ) async throws(DiscoveryError) -> [TaggedObject] {
    let session: TaggingSession
    do {
      session = try await logIn(to: center, api: .current)
    } catch {
      guard error.response?.status == 404 else { throw error }
      session = try await logIn(to: center, api: .legacy)
    }
    let logout = try session.request("DELETE", session.api.sessionPath)
    return try await center.withSession(endedBy: logout) { () throws(DiscoveryError) in
      try await session.objects(withTag: tag, in: category)
    }
  }

  private static func logIn(to center: VCenter, api: RESTAPI) async throws(DiscoveryError) -> TaggingSession {
    var request = try CloudRequest(method: "POST", url: center.endpoint.url(api.sessionPath))
      .authorized(by: .basic(user: center.user, password: center.password), provider: VSphere.declaration.name)
    if api.isLegacy { request.headers.append(("vmware-use-header-authn", "true")) }
    let id = try await center.send(request) {
      ErrorClassification(vSphereLogin: $0, user: center.user)
    } read: { response in
      let body = try await response.body.collect(limit: CloudClient.textLimit)
      // The decoder's error is dropped, because it quotes the start of the body, which may contain the session ID.
      let decoded = try? CloudJSON.decode(ResponseBody<String>.self, from: body, provider: VSphere.declaration.name)
      guard let id = decoded?.value, !id.isEmpty else {
        throw VSphere.error(
          .badResponse, "the response to the login contains no session ID",
          remedy: "check that host= is a vCenter, and check any proxy in between")
      }
      return Secret(id)
    }
    return TaggingSession(center: center, sessionID: id, api: api)
  }

  // MARK: - Tags

  private func objects(withTag tag: String, in category: String) async throws(DiscoveryError) -> [TaggedObject] {
    let categories = try await send([String].self, "GET", "category") ?? []
    guard let categoryID = try await id(named: category, in: categories, path: "category") else {
      throw notFound("tag category '\(category)'", option: VSphere.categoryName.spec)
    }
    let tags = try await send(
      [String].self, "POST", api.isLegacy ? "tag/\(pathComponent(categoryID))" : "tag",
      action: "list-tags-for-category",
      body: JSONValue.object([("category_id", .string(categoryID))]).bytes)
    guard let tagID = try await id(named: tag, in: tags ?? [], path: "tag") else {
      throw notFound("tag '\(tag)' in the category '\(category)'", option: VSphere.tagName.spec)
    }
    return try await send(
      [TaggedObject].self, "POST", "tag-association/\(pathComponent(tagID))", action: "list-attached-objects",
      // The legacy API requires a body.
      body: api.isLegacy ? Array("null".utf8) : []) ?? []
  }

  /// Returns the ID of the category or tag with the given name; nil if no item has it. The API returns the name of only
  /// one item per request.
  private func id(named name: String, in ids: [String], path: String) async throws(DiscoveryError) -> String? {
    for start in stride(from: 0, to: ids.count, by: Self.concurrentRequests) {
      let batch = ids[start..<min(start + Self.concurrentRequests, ids.count)]
      // A match counts even if the request for another item has failed, so errors stay values here.
      let (results, _) = try await batch.concurrentMap { id throws(DiscoveryError) -> Result<String?, DiscoveryError> in
        do throws(DiscoveryError) {
          return .success(try await self.name(at: "\(path)/\(pathComponent(id))") == name ? id : nil)
        } catch {
          return .failure(error)
        }
      }
      if let id = results.lazy.compactMap({ try? $0.get() }).first { return id }
      for case .failure(let error) in results { throw error }
    }
    return nil
  }

  /// Returns the name of a category or tag; nil if it has been deleted.
  private func name(at path: String) async throws(DiscoveryError) -> String? {
    struct Item: Decodable, Sendable {
      let name: String?
    }
    do {
      return try await send(Item.self, "GET", path)?.name
    } catch {
      guard error.response?.status == 404 else { throw error }
      return nil
    }
  }

  private func notFound(_ item: String, option: OptionSpec) -> DiscoveryError {
    VSphere.error(
      .configuration, "the vCenter has no \(item) that user \(center.user) can see",
      remedy: "correct \(option.key), which is case-sensitive, or \(VCenter.tagPermissionRemedy(user: center.user))")
  }

  // MARK: - Requests

  private func send<Value: Decodable & Sendable>(
    _ type: Value.Type, _ method: String, _ path: String, action: String? = nil, body: [UInt8] = []
  ) async throws(DiscoveryError) -> Value? {
    let request = try request(method, "\(api.taggingPath)/\(path)", query: [(api.actionParameter, action)], body: body)
    return try await center.send(request) {
      ErrorClassification(vSphereTags: $0, user: center.user)
    } read: { response in
      let body = try await response.body.collect(limit: CloudClient.pageLimit)
      return try CloudJSON.decode(ResponseBody<Value>.self, from: body, provider: VSphere.declaration.name).value
    }
  }

  private func request(
    _ method: String, _ path: String, query: [(String, String?)] = [], body: [UInt8] = []
  ) throws(DiscoveryError) -> CloudRequest {
    var request = CloudRequest(
      method: method, url: center.endpoint.url(path, query: query), headers: [("Accept", "application/json")],
      body: body)
    if !body.isEmpty { request.headers.append(("Content-Type", "application/json")) }
    return try request.authorized(
      by: .token(sessionID, in: "vmware-api-session-id"), provider: VSphere.declaration.name)
  }

  /// Returns an ID in the form that paths require.
  private func pathComponent(_ id: String) -> String { api.idPrefix + PercentEncoding.encode(id, except: ":") }
}

/// The differences between the two versions of the REST API.
private enum RESTAPI: Sendable {
  /// The API since vSphere 7.0 Update 2.
  case current
  /// The older API, which exists since vSphere 6.5.
  case legacy

  var isLegacy: Bool { self == .legacy }
  var sessionPath: String { isLegacy ? "rest/com/vmware/cis/session" : "api/session" }
  var taggingPath: String { isLegacy ? "rest/com/vmware/cis/tagging" : "api/cis/tagging" }
  /// The query parameter for the action of a POST request.
  var actionParameter: String { isLegacy ? "~action" : "action" }
  /// The prefix of IDs in paths.
  var idPrefix: String { isLegacy ? "id:" : "" }
}

/// The value in a response. The legacy API wraps it in an object, and sends null for an empty list.
private struct ResponseBody<Value: Decodable & Sendable>: Decodable, Sendable {
  let value: Value?

  init(from decoder: any Decoder) throws {
    if let wrapper = try? JSONFields(from: decoder), wrapper.contains("value") {
      value = try wrapper.value("value")
    } else {
      value = try Value(from: decoder)
    }
  }
}
