import CloudHTTP
import JoinPrimitives

/// Collects the hosts in JSON or YAML.
struct HostsInDocument {
  private static let addressKeys: Set<String> = FieldNames.addressKeys.union(["targets"])

  private let readsPorts: Bool
  private var hosts: [ListedHost] = []
  /// The keys that may have the addresses, in all objects.
  private var candidates: Set<String> = []
  private var hasObjects: Bool = false
  /// The keys of the first object at the end of the path, or else of the first one at which the path is lost.
  private var otherKeys: FieldNames?

  /// Returns the hosts to which `path` leads. It continues in each element of an array, and with `*` in each key.
  static func hosts(in document: LazyValue, path: [String], readsPorts: Bool) throws(ListMistake) -> [ListedHost] {
    var reader = HostsInDocument(readsPorts: readsPorts)
    reader.read(document, path: path[...])
    if reader.candidates.count > 1 {
      let keys = reader.candidates.sorted()
      let options = keys.map { "path=" + (path + [$0.comparableName]).joined(separator: ".") }.abridged(to: 10)
      let remedy = "choose one of \(options); also set port= if the list has ports"
      throw ListMistake(cause: "several keys may have the hosts: \(FieldNames(keys).summary)", remedy: remedy)
    }
    let isUnknown = reader.hosts.allSatisfy(\.isMissing) || reader.hasObjects && reader.candidates.isEmpty
    guard isUnknown, let keys = reader.otherKeys else { return reader.hosts }
    let remedy = "set path= to the keys that lead to the addresses, for example path=data.nodes.address"
    return reader.hosts + [.failure(ListMistake(cause: "no address is among the keys \(keys.summary)", remedy: remedy))]
  }

  /// `isTarget` is true for the targets of Prometheus, whose ports are those of exporters.
  private mutating func read(_ value: LazyValue, path: ArraySlice<String>, isTarget: Bool = false) {
    var isAtEnd: Bool { hosts.count > HostList.hostLimit || Task.isCancelled }
    switch (value, path.first) {
    case (.null, _): hosts.append(.missing)
    case (.array(let elements), let key):
      for element in elements {
        if isAtEnd { break }
        read(element, path: key == "*" ? path.dropFirst() : path, isTarget: isTarget)
      }
    case (.object(let object), "*"):
      for key in object.keys.sorted() where !isAtEnd { read(object[key], path: path.dropFirst()) }
    case (.object(let object), let name?):
      let child = object.value(forKeyLike: name)
      if child == nil { otherKeys = otherKeys ?? FieldNames(object.orderedKeys) }
      read(child ?? .null, path: path.dropFirst(), isTarget: name.lowercased() == "targets")
    case (.object(let object), nil): read(object)
    case (.string(let text), nil): add(isTarget ? ListedHost(host: text).withoutPort : ListedHost(host: text))
    case (_, nil): add(.failure(ListMistake(cause: "the address is \(value.kind)")))
    case (_, _?): add(.failure(ListMistake(cause: "the path meets \(value.kind)", remedy: "correct path=")))
    }
  }

  private mutating func read(_ object: LazyValue.Object) {
    let fields = FieldNames(object.keys)
    func value(_ index: Int?) -> LazyValue { index.map { object[fields.names[$0]] } ?? .null }
    let named = fields.indices(of: Self.addressKeys)
    let indices = named.isEmpty ? fields.indices(of: ["host"]) : named
    // In one object, `ip` and `IP` are two keys.
    candidates.formUnion(indices.map { indices.count == 1 ? fields.keys[$0] : fields.names[$0] })
    if !hasObjects { otherKeys = FieldNames(object.orderedKeys) }
    hasObjects = true
    let address = value(indices.first)
    guard let index = indices.first, fields.keys[index] != "targets", !address.isNull else {
      return read(address, path: [], isTarget: true)
    }
    guard let text = address.string else {
      let cause = "\(fields.names[index].quotedExcerpt) is \(address.kind)"
      return add(.failure(ListMistake(cause: cause, remedy: "write a string, or let path= lead to it")))
    }
    let port = value(readsPorts ? fields.port : nil)
    add(ListedHost(host: text, port: port.isNull ? nil : port.text ?? port.kind, name: value(fields.name).text))
  }

  /// The decoder knows no lines, so a mistake names the number of its host.
  private mutating func add(_ host: ListedHost) {
    hosts.append(host.mapError { ListMistake(cause: "host \(hosts.count + 1): \($0.cause)", remedy: $0.remedy) })
  }
}
