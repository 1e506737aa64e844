import JoinDiscovery
import JoinPrimitives
import LocalSystem

extension Setting where Value == String {
  /// Declares the directory for the agent's files. The default in a systemd service is its `StateDirectory`.
  static func dataDirectory(_ key: String, _ summary: String, default defaultValue: String) -> Self {
    Self(key, summary, kind: .directory, default: defaultValue, defaultText: defaultValue) {
      node, context throws(ValueError) in
      // systemd separates several directories with colons.
      let state: Substring? = context.environment["STATE_DIRECTORY"]?.split(separator: ":").first
      let path: String = try node?.path(in: context.environment) ?? state.map(String.init) ?? defaultValue
      return (path, .string(path))
    }
  }

  /// Declares the name of this node. The default is the host name.
  static func nodeName(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .name, default: "") { node, context throws(ValueError) in
      if let name = try node?.string() {
        try ValueValidator.checkNodeName(name)
        return (name, .string(name))
      }
      let name = context.environment.hostName
      if name.isEmpty { throw ValueError("cannot read the host name", remedy: "set \(key)") }
      if (try? ValueValidator.checkNodeName(name)) == nil {
        throw ValueError("the host name is not a valid node name", remedy: "set \(key)")
      }
      return (name, .string(name))
    }
  }
}

extension Setting where Value == String? {
  /// Declares a string without a default.
  static func optionalString(
    _ key: String, _ summary: String, check: @escaping @Sendable (String) throws(ValueError) -> Void
  ) -> Self {
    Self(key, summary, kind: .name, default: nil, write: { $0 }) {
      node, _ throws(ValueError) in
      let text = try node.string()
      try check(text)
      return text
    }
  }

  /// Declares the path of a file.
  static func file(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .file, default: nil, write: { $0.map(FileError.shownPath) }) {
      node, context throws(ValueError) in try node.path(in: context.environment)
    }
  }

  /// Declares an address or address template. If it has a default, `off` means no address, and so does an empty string
  /// in a file.
  static func address(
    _ key: String, _ summary: String, default defaultValue: String? = nil,
    check: @escaping @Sendable (String) throws(ValueError) -> Void
  ) -> Self {
    let off = defaultValue == nil ? nil : "off"
    return Self(key, summary, kind: .address, default: defaultValue, write: { $0 ?? off }) {
      node, context throws(ValueError) in
      let text = try node.string()
      if off != nil, ["", "off", "false", "no", "none"].contains(text.lowercased()) { return nil }
      try check(text)
      if text.contains("{{"), let mistake = context.validator.checkTemplate(text) {
        throw ValueError("the address template is invalid: \(mistake)", remedy: "")
      }
      return text
    }.with { $0.emptyValue = off == nil ? .unset : .off }
  }
}

extension Setting where Value == HostPort {
  /// Declares an address whose port can be omitted.
  static func endpoint(_ key: String, _ summary: String, default defaultValue: HostPort) -> Self {
    Self(key, summary, kind: .address, default: defaultValue, write: { $0.description }) {
      node, _ throws(ValueError) in
      let text = try node.string()
      do {
        let address = try HostPort(parsing: text)
        return HostPort(host: address.host, port: address.port ?? defaultValue.port)
      } catch {
        throw ValueError("\(error)", remedy: "write it like \(defaultValue)")
      }
    }
  }
}

extension ConfigNode {
  /// Returns the value as a path. A shell replaces `~/` only at the start of an argument.
  fileprivate func path(in environment: Environment) throws(ValueError) -> String {
    let path: String = try string()
    guard path.hasPrefix("~/"), let home = environment["HOME"] else { return path }
    return home + path.dropFirst()
  }
}

extension Setting where Value == Bool {
  /// Declares a Boolean that is false by default.
  static func boolean(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .boolean, default: false, write: { "\($0)" }) {
      node, _ throws(ValueError) in try node.boolean()
    }
  }
}

extension Setting where Value == Int {
  /// Declares a whole number.
  static func integer(_ key: String, _ summary: String, in range: ClosedRange<Int>, default defaultValue: Int) -> Self {
    Self(key, summary, kind: .number(range), default: defaultValue, write: { "\($0)" }) {
      node, _ throws(ValueError) in try node.integer(in: range)
    }
  }
}

extension Setting where Value == UInt16? {
  /// Declares a port without a default.
  static func port(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .port, default: nil, write: { $0.map { "\($0)" } }) {
      node, _ throws(ValueError) in UInt16(try node.integer(in: 1...65535))
    }
  }
}

extension Setting where Value == Duration {
  /// Declares a duration of at least `minimum`, or of zero if `allowsZero` is true.
  static func duration(
    _ key: String, _ summary: String, default defaultValue: Duration, atLeast minimum: Duration = .zero,
    allowsZero: Bool = false
  ) -> Self {
    Self(key, summary, kind: .duration, default: defaultValue, write: GoDuration.format) {
      node, _ throws(ValueError) in try node.duration(atLeast: minimum, allowsZero: allowsZero)
    }
  }
}

extension Setting where Value: CaseIterable & RawRepresentable, Value.RawValue == String {
  /// Declares a setting with a fixed set of values. `aliases` maps other spellings to these values.
  static func choice(
    _ key: String, _ summary: String, default defaultValue: Value, aliases: [String: Value] = [:]
  ) -> Self {
    Self(
      key, summary, kind: .choice(Value.allCases.map(\.rawValue)), default: defaultValue, write: { $0.rawValue }
    ) { node, _ throws(ValueError) in
      try node.choice(aliases: aliases)
    }.with { $0.valueAliases = aliases.keys.sorted() }
  }
}

extension Setting where Value == [String: String] {
  /// Declares the tags of this node. `--print-config` also shows tags that are not sent to other members.
  static func tags(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .tags, default: [:]) { node, context throws(ValueError) in
      guard let node else { return ([:], .mapping([:])) }
      var tags = try node.tags()
      let secrets = TagRules.removeSecrets(from: &tags, in: node, &context).map { ($0, Secret.placeholder) }
      TagRules.removeStrayKeys(from: &tags, in: node, &context)
      return (try TagRules.allowedTags(tags, from: node, &context), .mapping(tags.merging(secrets) { $1 }))
    }
  }
}

extension Setting where Value == [Subnet] {
  /// Declares a list of networks such as `10.0.0.0/8`.
  static func subnets(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .networks, default: []) { node, _ throws(ValueError) in
      var subnets: [Subnet] = []
      let texts = try node?.strings() ?? []
      for (text, origin) in texts {
        guard let subnet = Subnet(text) else {
          throw ValueError(
            "\(text.quotedExcerpt) is not a network", remedy: "write it like 10.0.0.0/8 or 2001:db8::/32", at: origin)
        }
        subnets.append(subnet)
      }
      return (subnets, .list(texts.map(\.text)))
    }
  }
}

extension Setting where Value == [ConfiguredEntry] {
  /// Declares a list of entries such as `10.0.0.5` or `provider=aws tag_key=dkron`.
  static func entries(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .entries, default: []) { node, context throws(ValueError) in
      let entries = node.map { EntryReader.entries(in: $0, key: key, &context) } ?? []
      return (entries, .list(entries.map { $0.entry.redactedText(using: context.registry) }))
    }
  }
}
