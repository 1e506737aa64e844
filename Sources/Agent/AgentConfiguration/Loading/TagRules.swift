import JoinCryptography
import JoinDiscovery
import JoinPrimitives

/// The rules for the tags that this node sends to other members.
enum TagRules {
  /// The maximum size of a node's tags in Serf, in bytes.
  private static let sizeLimit = 512

  /// Returns whether Dkron uses this tag to recognize a server or to start its Raft cluster. The leader adds each
  /// server to this cluster, but this program does not support Raft.
  private static func marksServer(_ name: String, _ value: String) -> Bool {
    switch name {
    case "server": value == "true"
    case "role": value == "dkron"
    case "bootstrap", "expect": true
    default: false
    }
  }

  /// Removes the tags that contain a secret option, and adds a warning for each. Returns the names of these options.
  ///
  /// A line that is indented too far becomes a tag, and so does a pair after other tags in a variable or flag.
  static func removeSecrets(
    from tags: inout [String: String], in node: ConfigNode, _ context: inout ConfigurationContext
  ) -> [String] {
    let providerOptions = context.registry.providers.flatMap { $0.declaration.options }.filter(\.isSecret)
    let settings = Settings.all.filter { [.secret, .keys].contains($0.kind) }
    let secrets = Set(
      (settings.flatMap(\.names) + SchedulerSettings.secrets + providerOptions.flatMap { [$0.key] + $0.aliases })
        .map(Settings.canonical))
    let remedy =
      if case .file = node.origin { "move it out of tags, or rename the tag" } else {
        "set it as an option of its own, or rename the tag"
      }
    var options: [String] = []
    for (name, value) in tags.sorted(by: { $0.key < $1.key }) {
      // A name that only resembles `encrypt` counts if its value is a key, so that `encryption=on` is sent.
      let isKey = (try? GossipKeyText.keys(in: Secret(value))) != nil
      // Entries can also have a secret in a URL.
      let isQuery = value.contains("=") || value.contains("@")
      // In a value, `token:a` is one word, but `token: a` is an option.
      let words = value.replacing(#/:(?![\s"'])/#, with: ".")
      let option = keys(in: "\(name)=\(words)").first { key in
        let key = String(Settings.canonical(key).trimmingPrefix("dkron"))
        return secrets.contains(key) || isKey && Settings.suggestion(for: key) == Settings.encrypt.key
          || isQuery && Settings.named(key)?.kind == .entries
      }
      guard let option else { continue }
      tags[name] = nil
      options.append(option)
      context.warn(
        "\(origin(of: name, in: node)): ignored the secret option \(option.quotedExcerpt) in tags, because all members "
          + "can read tags", remedy: remedy)
    }
    return options
  }

  /// Removes the tags that contain a gossip key without the name of its option, and adds a warning for each.
  ///
  /// A tag whose whole value looks like such a key stays, because that may be a public key or a digest.
  static func removeStrayKeys(
    from tags: inout [String: String], in node: ConfigNode, _ context: inout ConfigurationContext
  ) {
    for (name, value) in tags.sorted(by: { $0.key < $1.key }) {
      // A key ends with `=`, so on its own it has been split into a name and a value.
      let words = "\(name)=\(value)".split(whereSeparator: \.isWhitespace)
      guard Secret.looksLikeGossipKey(name) || words.contains(where: Secret.looksLikeGossipKey) else { continue }
      tags[name] = nil
      context.warn(
        "\(origin(of: name, in: node)): ignored a tag that seems to contain a gossip key, because all members can read "
          + "tags", remedy: "make that key the value of encrypt, or remove it")
    }
  }

  /// Returns each word that stands before a `=` or `:`.
  private static func keys(in text: String) -> [String] {
    text.split(omittingEmptySubsequences: false) { $0 == "=" || $0 == ":" }.dropLast().compactMap { part in
      part.split { $0.isWhitespace || ",{\"'".contains($0) }.last.map(String.init)
    }
  }

  /// Returns the tags without those that mark a Dkron server. Adds a warning for each of them, and for the tag
  /// `region`. Throws an error if the other tags are too large.
  static func allowedTags(
    _ tags: [String: String], from node: ConfigNode, _ context: inout ConfigurationContext
  ) throws(ValueError) -> [String: String] {
    let allowed = tags.filter { !marksServer($0.key, $0.value) }
    for (name, value) in tags.sorted(by: { $0.key < $1.key }) where allowed[name] == nil {
      context.warn(
        "\(origin(of: name, in: node)): ignored the tag \("\(name)=\(value)".quotedExcerpt), because Dkron servers "
          + "would treat this node as a server")
    }
    if let region = allowed["region"] {
      context.warn(
        "\(origin(of: "region", in: node)): the tag \("region=\(region)".quotedExcerpt) is not sent while the cluster "
          + "has Dkron members, because they would send jobs to this node", remedy: "rename the tag")
    }
    // The size in MessagePack: a marker byte and a map header of 1 or 3 bytes come before the tags.
    let size = allowed.reduce(allowed.count < 16 ? 2 : 4) { $0 + encodedSize($1.key) + encodedSize($1.value) }
    if size > sizeLimit {
      throw ValueError(
        "the tags need \(size) bytes, but the limit is \(sizeLimit)", remedy: "use fewer or shorter tags")
    }
    return allowed
  }

  /// Returns the size of a string with its header. Serf never uses the header of 2 bytes that MessagePack added later.
  private static func encodedSize(_ text: String) -> Int {
    let count = text.utf8.count
    return count + (count < 32 ? 1 : 3)
  }

  /// Returns the place of a tag.
  static func origin(of name: String, in node: ConfigNode) -> SettingOrigin {
    guard case .mapping(let fields) = node.content else { return node.origin }
    return fields.first { $0.key == name }?.keyOrigin ?? node.origin
  }
}
