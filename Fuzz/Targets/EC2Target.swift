import JoinDiscovery
import JoinTestKit
import LocalSystem

@testable import CloudHTTP
@testable import JoinProviders

/// Tests the parser for responses of DescribeInstances, which arrive in two parts.
enum EC2Target {
  private static let filters: [MachineFilter] = ["private_v4", "public_v6"].compactMap { type in
    let validator = EntryValidator(
      registry: BuiltinProviders.registry, environment: [:], files: InMemoryFiles())
    let entry: String = "provider=aws tag.dkron=server addr_type=\(type)"
    return try? MachineFilter(validator.resolve(JoinEntry.parse(entry)).options, addressType: AWS.addressType)
  }

  static func test(_ bytes: [UInt8]) {
    require(filters.count == 2, "an entry for the filters is invalid")
    for filter in filters {
      let reader = DescribeInstancesReader(filter: filter)
      guard let parser = try? XMLEventParser(outline: reader.outline, consumer: reader) else { return }
      do {
        try parser.feed(Array(bytes.prefix(bytes.count / 2)))
        try parser.feed(Array(bytes.dropFirst(bytes.count / 2)))
        try parser.finish()
        _ = try reader.finish()
      } catch {
        require(!"\(error)".isEmpty, "an error has no message")
      }
    }
  }
}
