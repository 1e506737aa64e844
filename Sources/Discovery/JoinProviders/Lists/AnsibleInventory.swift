import JoinPrimitives

/// The hosts and groups in an inventory of Ansible, in the format INI or YAML.
///
/// Format: https://docs.ansible.com/ansible/latest/inventory_guide/intro_inventory.html
struct AnsibleInventory: Sendable {
  private struct Group: Sendable {
    var hosts: [String] = []
    var children: [String] = []
  }

  /// The names of all hosts in their order, each with its first line in an INI file.
  private var hosts: [(name: String, line: Int?)] = []
  private var names: Set<String> = []
  /// The values of `ansible_host` by name.
  private var addresses: [String: String] = [:]
  private var groups: [String: Group] = [:]
  /// The number of hosts in all groups together.
  private var count: Int = 0

  /// Reads an INI file; nil if it has neither a group nor a variable of Ansible.
  init?(ini text: String) {
    let lines: TextLine.Reader = TextLine.Reader(text)
    let isInventory: Bool = lines.prefix(HostsInText.sampleSize).contains { line in
      Self.section(line.content) != nil
        || line.whole.utf8.contains(UInt8(ascii: "=")) && line.whole.prefix(4096).contains(/\sansible_\w+=/)
    }
    guard isInventory else { return nil }
    var section: (group: String, kind: Substring?) = ("ungrouped", nil)
    for line in lines where count <= HostList.hostLimit {
      if let next = Self.section(line.content) {
        section = next
        if groups[next.group] == nil { (groups[next.group], count) = (Group(), count + 1) }
        continue
      }
      let words: [Substring] = line.whole.prefix(4096).splitOutsideQuotes(where: \.isWhitespace)
        .filter { !$0.isEmpty }.prefix { !$0.hasPrefix("#") }
      guard section.kind != "vars", let first = words.first.map(String.init) else { continue }
      if section.kind == "children" {
        groups[section.group, default: Group()].children.append(first)
        count += 1
      } else {
        let address: Substring? = words.lazy.compactMap { $0.wholeMatch(of: /ansible_(?:ssh_)?host=(.*)/)?.1 }.first
        add(first, at: address.map { String($0.trimming { "\"'".contains($0) }) }, to: section.group, line: line.number)
      }
    }
  }

  /// Reads YAML, or the output of `ansible-inventory --list`; nil for any other document.
  init?(_ document: JSONValue) {
    guard Self.isInventory(document) else { return nil }
    func members(_ list: JSONValue?) -> [(key: String, value: JSONValue)] {
      if case .array(let names)? = list { names.compactMap(\.text).map { ($0, .null) } } else { list?.fields ?? [] }
    }
    func address(in variables: JSONValue) -> String? {
      (variables["ansible_host"] ?? variables["ansible_ssh_host"])?.text
    }
    var pending: [(key: String, value: JSONValue)] = document.fields.reversed()
    while let (group, content) = pending.popLast() {
      for (name, variables) in members(content["hosts"]) { add(name, at: address(in: variables), to: group, line: nil) }
      let children: [(key: String, value: JSONValue)] = members(content["children"])
      groups[group, default: Group()].children += children.map(\.key)
      pending += children.reversed()
    }
    for (name, variables) in document["_meta"]?["hostvars"]?.fields ?? [] {
      addresses[name] = address(in: variables) ?? addresses[name]
    }
  }

  /// Returns whether a document has groups, and not only a key `hosts` with some other content.
  private static func isInventory(_ document: JSONValue) -> Bool {
    if document["_meta"]?["hostvars"] != nil { return true }
    return document.fields.allSatisfy { $0.value.text == nil }
      && document.fields.contains { name, group in
        let hosts: [JSONValue] = (group["hosts"]?.fields ?? []).map(\.value)
        if hosts.isEmpty { return group["children"]?.fields.isEmpty == false }
        return hosts.contains { $0.fields.contains { $0.key.hasPrefix("ansible_") } }
          || hosts.allSatisfy { host in
            host.text == nil
              && (host.fields.isEmpty
                || name == "all" && !host.fields.contains { $0.value.text.map(TextLine.isAddress) == true })
          }
      }
  }

  /// Whether the inventory has more hosts and groups than a list may have. The rest of it was not read.
  var isTooLong: Bool { count > HostList.hostLimit }

  /// Returns the hosts of a group and of its children, or all hosts without a group; nil if the group does not exist.
  func hosts(in group: String?) -> [ListedHost]? {
    var selected: Set<String> = names
    if let group, group != "all" {
      guard groups[group] != nil else { return nil }
      selected = []
      var (pending, seen): ([String], Set<String>) = ([group], [])
      while let name = pending.popLast() {
        guard seen.insert(name).inserted, let group = groups[name] else { continue }
        selected.formUnion(group.hosts)
        pending += group.children
      }
    }
    // Inventories list the machine that runs Ansible as `localhost`.
    return hosts.filter { selected.contains($0.name) && (addresses[$0.name] ?? $0.name) != "localhost" }.map {
      name, line in
      guard let address = addresses[name] else { return ListedHost(host: name, line: line) }
      let parts: [String] = name.split(separator: ":").map(String.init)
      return ListedHost(host: address, port: parts.count == 2 ? parts[1] : nil, name: parts.first, line: line)
    }
  }

  /// Returns the group and the kind of a line such as `[web]` or `[web:vars]`; nil for any other line.
  static func section(_ line: Substring) -> (group: String, kind: Substring?)? {
    guard line.hasPrefix("["),
      let match = line.prefix(300).wholeMatch(of: /\[([\w.-]+)(?::(vars|children))?\]\s*(?:;.*)?/),
      IPAddress(match.1) == nil
    else { return nil }
    return (String(match.1), match.2)
  }

  /// Adds the hosts that a pattern such as `web[01:20].example` or `db-[a:f]` stands for.
  private mutating func add(_ pattern: String, at address: String?, to group: String, line: Int?) {
    guard count <= HostList.hostLimit, !Task.isCancelled else { return }
    if let (range, values) = Self.firstRange(in: pattern) {
      for value in values where count <= HostList.hostLimit {
        add(
          "\(pattern[..<range.lowerBound])\(value)\(pattern[range.upperBound...])", at: address, to: group, line: line)
      }
      return
    }
    count += 1
    if names.insert(pattern).inserted { hosts.append((pattern, line)) }
    if let address { addresses[pattern] = address }
    groups[group, default: Group()].hosts.append(pattern)
  }

  private static func firstRange(in pattern: String) -> (Range<String.Index>, [String])? {
    guard pattern.utf8.count <= 300, (1...4).contains(pattern.count { $0 == "[" }),
      let match = pattern.firstMatch(of: /\[([0-9]{1,5}|[a-z]):([0-9]{1,5}|[a-z])(?::([1-9][0-9]?))?\]/)
    else { return nil }
    let step: Int = match.3.flatMap { Int($0) } ?? 1
    var values: [String] = []
    if let first = Int(match.1), let last = Int(match.2) {
      values = stride(from: first, through: last, by: step).map { number in
        String(repeating: "0", count: max(0, match.1.count - "\(number)".count)) + "\(number)"
      }
    } else if Int(match.1) == nil, let first = match.1.utf8.first, let last = match.2.utf8.first {
      values = stride(from: first, through: last, by: step).map { String(Unicode.Scalar($0)) }
    }
    return values.isEmpty ? nil : (match.range, values)
  }
}
