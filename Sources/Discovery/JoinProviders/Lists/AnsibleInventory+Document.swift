import CloudHTTP
import JoinPrimitives

extension AnsibleInventory {
  /// Reads the output of `ansible-inventory --list`, or YAML in which a group has a mapping of `hosts` or `children`;
  /// nil for any other document.
  init?(_ document: LazyValue) {
    guard let root = document.object else { return nil }
    let variables = root["_meta"].object?["hostvars"].object
    let groups = root.keys.lazy.compactMap { root[$0].object }
    if variables == nil, groups.allSatisfy({ $0["hosts"].object == nil && $0["children"].object == nil }) { return nil }
    for name in root.orderedKeys where name != "_meta" { readGroup(name, root[name], allowsLists: variables != nil) }
    guard let variables else { return }
    for name in variables.keys where !isAtEnd { readVariables(variables[name], of: name) }
  }

  private mutating func readGroup(_ name: String, _ value: LazyValue, allowsLists: Bool) {
    if groups[name] == nil { groups[name] = Group() }
    guard let group = mapping(value, of: name) else { return }
    for key in group.orderedKeys where key != "vars" {
      guard key == "hosts" || key == "children", let members = Self.members(group[key], allowsLists: allowsLists) else {
        reject("\(key.quotedExcerpt) in the group \(name.quotedExcerpt) is not a mapping of hosts, children or vars")
        continue
      }
      for (member, value) in members where !isAtEnd {
        if key == "hosts" {
          for host in add(member, to: name) { readVariables(value, of: host) }
        } else {
          groups[name]?.children.append(member)
          readGroup(member, value, allowsLists: allowsLists)
        }
      }
    }
  }

  /// Returns the names and values in `hosts` or `children`; nil if Ansible does not accept this type.
  private static func members(_ value: LazyValue, allowsLists: Bool) -> (any Sequence<(String, LazyValue)>)? {
    switch value {
    case .null: []
    case .string(let name): [(name, .null)]
    case .object(let object): object.orderedKeys.lazy.map { ($0, object[$0]) }
    case .array(let names) where allowsLists: names.lazy.map { ($0.text ?? "", .null) }
    default: nil
    }
  }

  private mutating func readVariables(_ value: LazyValue, of host: String) {
    guard let variables = mapping(value, of: host) else { return }
    let address = variables[variables.keys.contains("ansible_host") ? "ansible_host" : "ansible_ssh_host"]
    // Ansible wraps the values that it has from a cloud.
    if let text = address.string ?? address.object?["__ansible_unsafe"].string {
      addresses[host] = ListedHost(host: text, name: host)
    } else if !address.isNull {
      addresses[host] = .failure(ListMistake(cause: "ansible_host of \(host.quotedExcerpt) is \(address.kind)"))
    }
  }

  private mutating func mapping(_ value: LazyValue, of name: String) -> LazyValue.Object? {
    if value.object == nil, !value.isNull { reject("\(name.quotedExcerpt) is \(value.kind), not a mapping") }
    return value.object
  }
}
