import CloudHTTP
import JoinPrimitives

/// The hosts and groups in an inventory of Ansible, in the format INI or YAML.
///
/// Format: https://docs.ansible.com/ansible/latest/inventory_guide/intro_inventory.html
struct AnsibleInventory: Sendable {
  private struct Group: Sendable {
    /// Indices of the inventory's `hosts`.
    var hosts: [Int] = []
    var children: [String] = []
  }

  /// All hosts in their order, each with its `ansible_host` and its first line in an INI file.
  private var hosts: [(name: String, address: String?, line: Int?)] = []
  private var indexOfHost: [String: Int] = [:]
  private var groups: [String: Group] = [:]
  /// The number of hosts in all groups together.
  private var count: Int = 0

  /// Reads an INI file; nil if it has neither a group nor a variable of Ansible.
  init?(ini text: String) {
    let lines = TextLine.Reader(text)
    let sample = lines.prefix(HostsInText.sampleSize)
    guard sample.contains(where: { Self.section($0.content) != nil || Self.hasVariable($0) }) else { return nil }
    var section: (group: String, kind: Substring?) = ("ungrouped", nil)
    for line in lines {
      if isTooLong { break }
      if let next = Self.section(line.content) {
        section = next
        if groups[next.group] == nil { (groups[next.group], count) = (Group(), count + 1) }
        continue
      }
      if section.kind == "vars" { continue }
      let words: [Substring] = line.whole.prefix(4096).splitOutsideQuotes(where: \.separatesWords)
        .filter { !$0.isEmpty }.prefix { !$0.hasPrefix("#") }
      guard let first = words.first.map(String.init) else { continue }
      if section.kind == "children" {
        groups[section.group, default: Group()].children.append(first)
        count += 1
      } else {
        let variable = words.first { $0.hasPrefix("ansible_host=") || $0.hasPrefix("ansible_ssh_host=") }
        let address = variable?.drop { $0 != "=" }.dropFirst().trimming { $0 == "\"" || $0 == "'" }
        let added = add(first, at: address.map(String.init), line: line.number)
        groups[section.group, default: Group()].hosts += added
      }
    }
  }

  /// Reads YAML, or the output of `ansible-inventory --list`; nil for any other document.
  init?(_ document: JSONValue) {
    guard Self.isInventory(document) else { return nil }
    func members(_ list: JSONValue?) -> [(key: String, value: JSONValue)] {
      (list?.fields ?? []) + (list?.elements ?? []).compactMap(\.text).map { ($0, .null) }
    }
    func address(in variables: JSONValue) -> String? {
      (variables["ansible_host"] ?? variables["ansible_ssh_host"])?.text
    }
    var pending: [(key: String, value: JSONValue)] = document.fields.reversed()
    while let (group, content) = pending.popLast() {
      let added = members(content["hosts"]).flatMap { add($0.key, at: address(in: $0.value), line: nil) }
      groups[group, default: Group()].hosts += added
      let children: [(key: String, value: JSONValue)] = members(content["children"])
      groups[group, default: Group()].children += children.map(\.key)
      pending += children.reversed()
    }
    for (name, variables) in document["_meta"]?["hostvars"]?.fields ?? [] {
      if let index = indexOfHost[name], let address = address(in: variables) { hosts[index].address = address }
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

  /// Returns whether a group exists. Nil stands for all hosts.
  func hasGroup(_ name: String?) -> Bool { name.map { $0 == "all" || groups[$0] != nil } ?? true }

  /// Returns the hosts of a group and of its children, or all hosts without a group.
  func hosts(in group: String?) -> [ListedHost] {
    var selected = hosts
    if let group, group != "all" {
      var indices: Set<Int> = []
      var (pending, seen): ([String], Set<String>) = ([group], [])
      while let name = pending.popLast() {
        guard seen.insert(name).inserted, let group = groups[name] else { continue }
        indices.formUnion(group.hosts)
        pending += group.children
      }
      selected = hosts.indices.filter(indices.contains).map { hosts[$0] }
    }
    // Inventories list the machine that runs Ansible as `localhost`.
    return selected.filter { $0.address ?? $0.name != "localhost" }.map { name, address, line in
      guard let address else { return ListedHost(host: name, line: line) }
      let parts: [String] = name.split(separator: ":").map(String.init)
      return ListedHost(host: address, port: parts.count == 2 ? parts[1] : nil, name: parts.first, line: line)
    }
  }

  /// Adds the hosts that a pattern such as `web[01:20].example` or `db-[a:f]` stands for, and returns their indices.
  private mutating func add(_ pattern: String, at address: String?, line: Int?) -> [Int] {
    guard !isTooLong, !Task.isCancelled else { return [] }
    if let names = Self.expandingFirstRange(in: pattern) { return names.flatMap { add($0, at: address, line: line) } }
    count += 1
    let index = indexOfHost[pattern] ?? hosts.count
    if index == hosts.count {
      indexOfHost[pattern] = index
      hosts.append((pattern, nil, line))
    }
    if let address { hosts[index].address = address }
    return [index]
  }
}

// MARK: - Syntax

// These functions run for each line or host. A `Regex` would take many times as long.
extension AnsibleInventory {
  /// Returns the group and the kind of a line such as `[web]` or `[web:vars] ; comment`; nil for any other line.
  static func section(_ line: Substring) -> (group: String, kind: Substring?)? {
    guard line.hasPrefix("[") else { return nil }
    let line = line.prefix(300).dropFirst()
    let group = line.prefix { isInName($0) || $0 == "." || $0 == "-" }
    let kind = line[group.endIndex...].prefix { $0 != "]" }
    let next = line[kind.endIndex...].dropFirst().first { !$0.separatesWords }
    guard !group.isEmpty, kind.isEmpty || kind == ":vars" || kind == ":children", kind.endIndex < line.endIndex,
      next == nil || next?.asciiValue == UInt8(ascii: ";"), IPAddress(group) == nil
    else { return nil }
    return (String(group), kind.isEmpty ? nil : kind.dropFirst())
  }

  /// Returns whether a line has a word such as `ansible_user=ops` after white space.
  private static func hasVariable(_ line: TextLine) -> Bool {
    guard line.whole.utf8.contains(UInt8(ascii: "=")) else { return false }
    let words = line.whole.prefix(4096).split(omittingEmptySubsequences: false, whereSeparator: \.separatesWords)
    return words.dropFirst().contains { word in
      let name = word.prefix(while: isInName)
      return name.hasPrefix("ansible_") && name != "ansible_" && word[name.endIndex...].first == "="
    }
  }

  private static func isInName(_ character: Character) -> Bool {
    character.isLetter || character.isNumber || character == "_"
  }

  /// Returns a pattern with each value of its first range; nil if it has no range, or if that is empty.
  private static func expandingFirstRange(in pattern: String) -> [String]? {
    guard pattern.utf8.count <= 300, (1...4).contains(pattern.count { $0 == "[" }) else { return nil }
    for start in pattern.indices where pattern[start] == "[" {
      guard let end = pattern[start...].firstIndex(of: "]"),
        let values = values(inRange: pattern[start..<end].dropFirst())
      else { continue }
      let (head, tail) = (String(pattern[..<start]), String(pattern[end...].dropFirst()))
      return values.isEmpty ? nil : values.map { head + $0 + tail }
    }
    return nil
  }

  /// Returns the values of a range such as `01:20`, `a:f` or, with a step, `0:8:2`; nil for any other text.
  private static func values(inRange text: Substring) -> [String]? {
    func number(_ part: Substring, digits: Int = 5) -> Int? {
      part.utf8.count <= digits && part.utf8.allSatisfy { 0x30...0x39 ~= $0 } ? Int(part) : nil
    }
    func letter(_ part: Substring) -> UInt8? {
      part.utf8.count == 1 ? part.utf8.first { 0x61...0x7A ~= $0 } : nil
    }
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 2 || parts.count == 3 && !parts[2].hasPrefix("0"),
      parts[..<2].allSatisfy({ number($0) != nil || letter($0) != nil }),
      let step = parts.count == 2 ? 1 : number(parts[2], digits: 2)
    else { return nil }
    if let first = number(parts[0]), let last = number(parts[1]) {
      return stride(from: first, through: last, by: step).map { number in
        let digits = String(number)
        return String(repeating: "0", count: max(0, parts[0].utf8.count - digits.utf8.count)) + digits
      }
    }
    guard let first = letter(parts[0]), let last = letter(parts[1]) else { return [] }
    return stride(from: first, through: last, by: step).map { String(Unicode.Scalar($0)) }
  }
}
