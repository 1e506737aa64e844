import JoinPrimitives

extension AnsibleInventory {
  /// Reads an INI file; nil if its first 1,000 lines have neither a group nor a variable of Ansible.
  init?(ini text: [UInt8]) {
    let lines = TextLines(text).lazy.filter { !$0.isComment }
    guard lines.prefix(1000).contains(where: { Self.beginsGroup($0) || Self.hasVariable($0) }) else { return nil }
    let groupSyntax = /\[([^:\]\s]+)(?::(hosts|children|vars))?\]\s*(?:#.*)?/
    var section: (group: String, kind: Substring) = ("ungrouped", "hosts")
    // The lines that name a group without defining it.
    var references: [(group: String, line: Int)] = []
    for line in lines where !isAtEnd {
      let content = line.content.prefix(TableSyntax.rowLimit).text
      if content.hasPrefix("["), let match = content.wholeMatch(of: groupSyntax) {
        section = (String(match.1), match.2 ?? "hosts")
        if section.kind != "vars", groups[section.group] == nil { groups[section.group] = Group() }
        references.append((section.group, line.number))
      } else if Self.beginsGroup(line) || content.hasPrefix("[") && content.hasSuffix("]") {
        reject("expected [GROUP], [GROUP:children] or [GROUP:vars], and at most a # comment", line: line.number)
        // The next lines do not belong to the group above.
        section = ("", "vars")
      } else if section.kind == "hosts" {
        readHost(content, in: section.group, line: line.number)
      } else if section.kind == "children" {
        let child = line.bytes.prefix { $0 != .hash }.trimming(while: \.isWhitespace).text
        groups[section.group]?.children.append(child)
        references.append((child, line.number))
      } else if !content.contains("=") {
        reject("expected KEY=VALUE", line: line.number)
      }
    }
    if !references.isEmpty, Array(lines.prefix(2)).count == 1 { reject("this group is empty, or a list lacks quotes") }
    for (group, line) in references where groups[group] == nil { reject("this group is not defined", line: line) }
  }

  /// Returns whether a line begins like `[web]` or `[web:vars]`, and not like a list, a range or an address.
  static func beginsGroup(_ line: TextLine) -> Bool {
    guard line.begins(with: "[") else { return false }
    let parts = line.textInBrackets.split(separator: ":", omittingEmptySubsequences: false)
    let hasKind = parts.count == 2 && parts[1].count > 3 && parts[1].allSatisfy(\.isLetter)
    return (parts.count == 1 || hasKind) && ListedHost(word: String(parts[0])).hostName != nil
  }

  private static func hasVariable(_ line: TextLine) -> Bool {
    line.bytes.contains(UInt8(ascii: "="))
      && line.words.dropFirst().contains { $0.hasPrefix("ansible_") && $0.contains("=") }
  }

  private mutating func readHost(_ content: String, in group: String, line: Int) {
    let words = ShellWords.split(content, endsAtComment: true) ?? []
    guard let pattern = words.first, !pattern.contains("="), words.dropFirst().allSatisfy({ $0.contains("=") }) else {
      return reject("expected a host, and then only KEY=VALUE with closed quotes", line: line)
    }
    let names = add(pattern, to: group, line: line)
    let variable = words.last { $0.hasPrefix("ansible_host=") } ?? words.last { $0.hasPrefix("ansible_ssh_host=") }
    guard let value = variable?.drop(while: { $0 != "=" }).dropFirst() else { return }
    for name in names { addresses[name] = ListedHost(host: String(value), name: name, line: line) }
  }
}
