import JoinPrimitives

/// The hosts and groups in an inventory of Ansible.
///
/// Format: https://docs.ansible.com/ansible/latest/inventory_guide/intro_inventory.html
struct AnsibleInventory {
  struct Group {
    var hosts: [String] = []
    var children: [String] = []
  }

  var groups: [String: Group] = ["all": Group(), "ungrouped": Group()]
  /// The value of `ansible_host` by the name of the host.
  var addresses: [String: ListedHost] = [:]
  /// All hosts in their order, each with its line in an INI file.
  private var hosts: [(name: String, line: Int?)] = []
  /// What Ansible would reject. It counts for every group.
  private var mistakes: [ListedHost] = []
  /// Not static, because a `Regex` is not `Sendable`. Compiling it for each host would take most of the time.
  private let rangeSyntax: Regex<(Substring, Substring, Substring, Substring?)> =
    /\[(\d{1,5}|[a-z]):(\d{1,5}|[a-z])(?::([1-9]\d?))?\]/

  /// Whether reading must end, because the inventory is too long or the task is cancelled.
  var isAtEnd: Bool { max(hosts.count, groups.count, mistakes.count) > HostList.hostLimit || Task.isCancelled }

  mutating func reject(_ cause: String, line: Int? = nil) {
    mistakes.append(.failure(ListMistake(cause: cause, remedy: "correct it as Ansible requires", line: line)))
  }

  /// Adds the hosts that a pattern such as `web[01:20].example:22` stands for, and returns their names.
  mutating func add(_ pattern: String, to group: String, line: Int? = nil) -> [String] {
    if isAtEnd { return [] }
    if let names = expandingFirstRange(in: pattern) { return names.flatMap { add($0, to: group, line: line) } }
    let host = try? HostPort(parsing: pattern)
    if host == nil, pattern.contains("[") || pattern.hasSuffix(":") {
      reject("\(pattern.quotedExcerpt) is not a host or a range of hosts", line: line)
      return []
    }
    let name = host.flatMap { $0.port == nil ? nil : "\(HostPort(host: $0.host, port: nil))" } ?? pattern
    hosts.append((name, line))
    groups[group, default: Group()].hosts.append(name)
    return [name]
  }

  /// Returns all mistakes, and the hosts of a group and of its children. Their ports are those of SSH.
  func hosts(in group: String) throws(ListMistake) -> [ListedHost] {
    if isAtEnd { throw HostList.tooLong }
    let unknownGroup = ListMistake(cause: "there is no group \(group.quotedExcerpt)", remedy: "correct path=")
    if groups[group] == nil { throw unknownGroup }
    var selected: Set<String> = []
    var unread = groups
    var pending = group == "all" ? Array(groups.keys) : [group]
    while let name = pending.popLast() {
      guard let group = unread.removeValue(forKey: name) else { continue }
      selected.formUnion(group.hosts)
      pending += group.children
    }
    let found = hosts.filter { selected.remove($0.name) != nil }.map { addresses[$0] ?? ListedHost(host: $0, line: $1) }
    // Inventories list the machine that runs Ansible as `localhost`.
    return mistakes + found.filter { $0.hostName != .name("localhost") }.map(\.withoutPort)
  }

  /// Returns a pattern with each value of its first range; nil if it has no valid range, or more than four.
  private func expandingFirstRange(in pattern: String) -> [String]? {
    guard pattern.utf8.count <= 300, (1...4).contains(pattern.utf8.count { $0 == UInt8(ascii: "[") }),
      let (range, start, end, step) = pattern.firstMatch(of: rangeSyntax)?.output
    else { return nil }
    let distance = step.flatMap { Int($0) } ?? 1
    var values: [String] = []
    if let first = Int(start), let last = Int(end), start == "\(first)" || start.count == end.count {
      values = stride(from: first, through: last, by: distance).map { String($0, width: start.count) }
    } else if let first = start.first?.asciiValue, let last = end.first?.asciiValue, Int(start) == nil {
      values = stride(from: first, through: last, by: distance).map { String(Unicode.Scalar($0)) }
    }
    return values.isEmpty ? nil : values.map { pattern[..<range.startIndex] + $0 + pattern[range.endIndex...] }
  }
}
