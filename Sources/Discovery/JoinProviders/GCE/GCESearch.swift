import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import Synchronization

/// A search for the instances of a project. A single list contains the instances of all zones.
struct GCESearch {
  /// The values of query parameters that an endpoint has refused. Later requests omit them.
  private final class RefusedParameters: Sendable {
    private let values = Mutex<Set<String>>([])

    func contains(_ value: String) -> Bool { values.withLock { $0.contains(value) } }
    func insert(_ value: String) { values.withLock { _ = $0.insert(value) } }
  }

  private struct ZonePage: Decodable, Sendable {
    struct Zone: Decodable, Sendable {
      let name: String
    }

    let items: LossyArray<Zone>?
    let nextPageToken: String?
  }

  /// The maximum that the API allows.
  private static let pageSize = "500"
  /// The maximum length of a name in Compute Engine. It limits the time that `zone_pattern` takes.
  private static let zoneNameLimit: Int = 63

  let selection: GCESelection
  let project: String
  /// The project in the result.
  let place: String
  let credentialsOrigin: String
  let endpoint: ServiceEndpoint
  let tokens: GoogleTokens
  let context: DiscoveryContext

  /// Requests all pages of the list, and reports each.
  func run(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    let includesZone = try await zoneFilter()
    var zoneNames: Set<String> = []
    try await PaginationGuard.forEachPage(provider: GCE.declaration.name) { (pageToken) throws(DiscoveryError) in
      let page = try await instances(pageToken: pageToken)
      var seedPage = page.seedPage(
        for: selection, in: project, origin: "\(place), credentials from \(credentialsOrigin)",
        includesZone: includesZone)
      zoneNames.formUnion(page.zoneNames)
      let isLastPage = page.nextPageToken?.isEmpty ?? true
      if isLastPage, let pattern = selection.zonePattern, !zoneNames.isEmpty, !zoneNames.contains(where: includesZone) {
        seedPage.warnOfMissingMachines(
          "zone_pattern=\(pattern) matches none of the project's \(zoneNames.count) zones; it must match the "
            + "whole name of a zone")
      }
      try await report(seedPage)
      return page.nextPageToken
    }
  }

  // MARK: - Instances

  /// Requests a page. If the endpoint refuses a filter, the next of `alternativeFilters` is tried, and finally none. If
  /// it refuses the choice of fields, the request is repeated without it.
  private func instances(pageToken: String?) async throws(DiscoveryError) -> GCEPage {
    let refused = context.cache.value("gce.refused.\(endpoint.base)") { RefusedParameters() }
    while true {
      // The filter only makes the response smaller. `GCEInstance` compares the tags and labels again.
      let filter = selection.alternativeFilters.first { !refused.contains($0) }
      let fields = refused.contains(selection.fields) ? nil : selection.fields
      let query = [
        ("maxResults", Self.pageSize), ("returnPartialSuccess", "true"), ("filter", filter), ("fields", fields),
        ("pageToken", pageToken),
      ]
      do {
        return try await get("aggregated/instances", query: query, resource: "instances")
      } catch {
        if let fields, error.rejectsParameter("field selection") {
          refused.insert(fields)
        } else if let filter, error.rejectsParameter("filter") {
          refused.insert(filter)
        } else {
          throw error
        }
      }
    }
  }

  // MARK: - Zones

  /// Returns a function that checks whether `zone_pattern` matches the name of a zone.
  private func zoneFilter() async throws(DiscoveryError) -> (String) -> Bool {
    guard let pattern = selection.zonePattern else { return { _ in true } }
    // The service supports all of RE2, and explains what is wrong with an invalid pattern.
    // It also needs no backtracking, with which a repeated group can take minutes for one name.
    guard !pattern.contains(/\)[*+{]/), let regex = try? Regex(goSyntax: pattern) else {
      return try await zoneNames(matching: pattern).contains
    }
    return { $0.utf8.count <= Self.zoneNameLimit && $0.wholeMatch(of: regex) != nil }
  }

  /// Asks the service for the names of the zones that match a pattern.
  private func zoneNames(matching pattern: String) async throws(DiscoveryError) -> Set<String> {
    var names: Set<String> = []
    try await PaginationGuard.forEachPage(provider: GCE.declaration.name) { (pageToken) throws(DiscoveryError) in
      let query = [
        ("filter", "name eq \(pattern)"), ("maxResults", Self.pageSize), ("fields", "nextPageToken,items/name"),
        ("pageToken", pageToken),
      ]
      let page: ZonePage
      do throws(DiscoveryError) {
        page = try await get("zones", query: query, resource: "zones")
      } catch {
        guard error.rejectsParameter("filter") else { throw error }
        throw GCE.error(
          .configuration, "zone_pattern=\(pattern) is invalid: \(error.message)",
          remedy: "write a regular expression in RE2 syntax, such as us-(west|east).*")
      }
      names.formUnion((page.items?.elements ?? []).map(\.name))
      return page.nextPageToken
    }
    return names
  }

  // MARK: - Requests

  private func get<Content: Decodable & Sendable>(
    _ path: String, query: [(String, String?)], resource: String
  ) async throws(DiscoveryError) -> Content {
    let query = query + [("prettyPrint", "false")]
    let url = endpoint.url("compute/v1/projects/\(PercentEncoding.encode(project))/\(path)", query: query)
    let errors = ErrorTable.computeEngine(
      project: project, credentialsOrigin: credentialsOrigin,
      isInstanceServiceAccount: tokens.credentials.isInstanceServiceAccount,
      resource: resource)
    // The access token may expire while the pages of a long list are read.
    return try await retryingAfterRefusal { () throws(DiscoveryError) in
      try await CloudClient(context, provider: GCE.declaration.name).json(Content.self) { () throws(DiscoveryError) in
        try await tokens.authorize(CloudRequest(url: url, headers: [("Accept", "application/json")]))
      } classify: {
        GoogleError.classify($0, by: errors)
      }
    } recover: { _ in
      tokens.invalidate()
      // Repeat the request with a new token.
      return true
    }
  }
}

// MARK: - Selection

/// The instances to find, and which of their addresses to use.
struct GCESelection: Sendable {
  let tag: String?
  /// A regular expression for the names of zones.
  let zonePattern: String?
  /// The required labels, and which address to use.
  let filter: MachineFilter

  init(_ options: ResolvedOptions) throws(DiscoveryError) {
    tag = options[GCE.tagValue]
    zonePattern = options[GCE.zonePattern]
    filter = try MachineFilter(
      options, addressType: GCE.addressType, tagKey: GCE.labelKey, tagValue: GCE.labelValue)
    // The filter of the request contains the labels, so they must not have quotes or operators.
    for (key, values) in filter.tags
    where GCE.labelKey.parse(key) == nil || values.contains(where: { GCE.labelValue.parse($0) == nil }) {
      throw options.error(
        "tag.\(UntrustedText.excerpt(key, limit: 80)) is not a valid label",
        remedy: "use at most 63 letters, digits, hyphens and underscores for its key, and for each value")
    }
  }

  /// The fields that the entry needs. With all fields, a page is at least ten times as large.
  var fields: String {
    let labels = filter.tags.isEmpty ? "" : "labels,"
    return "nextPageToken,warning(code,message),unreachables,items/*/warning(code,message),"
      + "items/*/instances(name,status,tags/items,\(labels)networkInterfaces(networkIP,ipv6Address,"
      + "accessConfigs/natIP,ipv6AccessConfigs/externalIpv6))"
  }

  /// A request uses the first of these filters that the endpoint has not refused. The filter for a tag can also match
  /// longer tags.
  var alternativeFilters: [String] {
    let tagFilters = tag.map { ["tags.items:\"\($0)\""] } ?? []
    let labelFilters = filter.tags.map { key, values in
      Self.joined(values.map { "labels.\(key)=\"\($0)\"" }, by: "OR")
    }
    return [tagFilters + labelFilters, tagFilters, labelFilters].filter { !$0.isEmpty }.map {
      Self.joined($0, by: "AND")
    }
  }

  private static func joined(_ filters: [String], by operation: String) -> String {
    filters.count == 1 ? filters[0] : filters.map { "(\($0))" }.joined(separator: " \(operation) ")
  }
}

extension DiscoveryError {
  /// Returns whether Google has refused a parameter of the request. Only the words of its response show which one.
  fileprivate func rejectsParameter(_ words: String) -> Bool {
    response.map { $0.status == 400 && $0.body.contains(words.utf8) } ?? false
  }
}
