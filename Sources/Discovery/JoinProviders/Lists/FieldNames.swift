import JoinPrimitives

/// The titles of a table's columns, or the keys of an object.
struct FieldNames {
  static let addressKeys: Set<String> = [
    "ip", "ipaddress", "address", "addr", "ipv4", "ipv4address", "privateip", "privateipaddress", "internalip",
  ]
  static let portKeys: [String] = ["gossipport", "serfport", "port"]

  let names: [String]
  /// The names as `comparableName` has them.
  let keys: [String]

  init(_ names: [String]) {
    self.names = names
    keys = names.map(\.comparableName)
  }

  var port: Int? { Self.portKeys.lazy.compactMap(keys.firstIndex).first }
  var name: Int? { keys.firstIndex(of: "name") ?? keys.firstIndex(of: "hostname") }
  var summary: String { names.filter { !$0.isEmpty }.map(\.quotedExcerpt).abridged(to: 20) }

  func indices(of wanted: Set<String>) -> [Int] { keys.indices.filter { wanted.contains(keys[$0]) } }
}
