import CloudHTTP
import JoinDiscovery

/// A search for running EC2 instances with DescribeInstances.
struct EC2Search: Sendable {
  private typealias Filter = (name: String, values: [String])

  private let filters: [Filter]
  private let machineFilter: MachineFilter
  private let session: AWSSession

  init(_ options: ResolvedOptions, filter: MachineFilter, session: AWSSession) {
    self.session = session
    machineFilter = filter
    filters = options.values(withPrefix: AWS.filters).map { (name: $0.key, values: $0.value) }
      .sorted { $0.name < $1.name }
  }

  /// Searches the instances, and reports each page.
  func run(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    let origin = try await session.origin
    // The maximum that EC2 allows.
    var pageSize: Int? = 1000
    try await PaginationGuard.forEachPage(provider: AWS.declaration.name) { (token) throws(DiscoveryError) in
      let response: (page: SeedPage, nextToken: String)
      do throws(DiscoveryError) {
        response = try await requestPage(token, size: pageSize)
      } catch {
        // Servers with an older version of the API reject a page size in a request with filters.
        guard pageSize != nil, error.awsCode == "InvalidParameterCombination" else { throw error }
        pageSize = nil
        response = try await requestPage(token, size: nil)
      }
      var page = response.page
      page.origin = origin
      if let warning = session.takeClockWarning() { page.warnings.append(warning) }
      try await report(page)
      return response.nextToken
    }
  }

  private func requestPage(
    _ token: String?, size: Int?
  ) async throws(DiscoveryError) -> (page: SeedPage, nextToken: String) {
    var fields = filterFields
    if let size { fields.append(FormField("MaxResults", "\(size)")) }
    if let token { fields.append(FormField("NextToken", token)) }
    let request = AWSRequest.describeInstances(
      fields, action: "search for instances",
      settingsToCheck: "tag_key, tag_value, tag.NAME, asg and filter.NAME in the entry")
    return try await session.send(request) { response in
      let reader = DescribeInstancesReader(filter: machineFilter)
      let parser = try XMLEventParser(outline: reader.outline, consumer: reader)
      for try await chunk in response.body { try parser.feed(chunk) }
      do {
        try parser.finish()
      } catch {
        // The response was valid so far, so the connection was interrupted. This error causes a retry.
        throw HTTPTransportError(.closed, "the response is incomplete: \(error)")
      }
      return try reader.finish()
    }
  }

  private var filterFields: [FormField] {
    // EC2 treats filter values as patterns. Tag values must match exactly, so their wildcards are escaped.
    func escape(_ value: String) -> String {
      value.unicodeScalars.map { "\\*?".unicodeScalars.contains($0) ? "\\\($0)" : String($0) }.joined()
    }
    let tagFilters = machineFilter.tags.map { Filter(name: "tag:\($0.key)", values: $0.values.map(escape)) }
    let allFilters = tagFilters + filters + [(name: "instance-state-name", values: ["running"])]
    var fields: [FormField] = []
    for (index, filter) in allFilters.enumerated() {
      let prefix = "Filter.\(index + 1)"
      fields.append(FormField("\(prefix).Name", filter.name))
      for (valueIndex, value) in filter.values.enumerated() {
        fields.append(FormField("\(prefix).Value.\(valueIndex + 1)", value))
      }
    }
    return fields
  }
}
