import JoinPrimitives

// The signs that a text is JSON or YAML.

extension HostList {
  /// Returns whether the first lines begin a list or object, and not `[2001:db8::1]:8946` or a group of Ansible.
  static func beginsWithBracket(_ start: [Substring]) -> Bool {
    guard let first = start.first, first.hasPrefix("[") else { return start.first?.hasPrefix("{") == true }
    return IPAddress(first.dropFirst().prefix { $0 != "]" }) == nil
      && (start.count == 1 || AnsibleInventory.section(first) == nil)
  }

  /// Returns whether the first lines have an item of a list, or a key within a key.
  static func looksLikeYAML(_ start: [Substring]) -> Bool {
    guard let first = start.first else { return false }
    return first.hasPrefix("- ")
      || start.count > 1 && first.hasSuffix(":") && !first.hasSuffix("::")
        && (start[1].hasPrefix("- ") || start[1].hasSuffix(":") || start[1].contains(": "))
  }

  /// Returns whether one of the first lines begins with this key of YAML.
  static func hasKey(_ key: String?, in text: String) -> Bool {
    guard let key = key?.lowercased() else { return false }
    return TextLine.Reader(text).prefix(HostsInText.sampleSize).contains { line in
      let start = line.content.prefix(300)
      guard let colon = start.firstIndex(of: ":") else { return false }
      return start[..<colon].trimming { " \"'".contains($0) }.lowercased() == key
    }
  }
}
