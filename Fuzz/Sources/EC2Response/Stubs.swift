import JoinDiscovery
import JoinPrimitives

// Replacements for the declarations that DescribeInstancesReader uses from the rest of its provider and from CloudHTTP.

enum AWS {
  static func error(_ code: DiscoveryError.Code, _ message: String, remedy: String) -> DiscoveryError {
    DiscoveryError(code, in: "aws", message, remedy: remedy)
  }
}

/// The rows of a response.
public struct LossyArray<Element> {
  let elements: [Element]
  let countIncludingInvalid: Int
  let firstMistake: String?
}

extension MachineFilter {
  init(tags: [(key: String, values: [String])], addressType: AddressType) {
    self.tags = tags
    self.addressType = addressType
    subnets = []
  }
}
