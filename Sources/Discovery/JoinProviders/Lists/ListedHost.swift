import JoinPrimitives

/// A host in a `HostList` that has not been checked.
struct ListedHost: Sendable {
  /// The number of Unicode scalars after which a value is cut off. No valid host or port is that long.
  private static let lengthLimit = 512

  /// The host with an optional port; nil if it is missing.
  let host: String?
  let port: String?
  let name: String?
  /// The number of the line in plain text.
  let line: Int?

  init(host: String?, port: String? = nil, name: String? = nil, line: Int? = nil) {
    func shortened(_ text: String?) -> String? {
      text.map { $0.utf8.count <= Self.lengthLimit ? $0 : String($0.unicodeScalars.prefix(Self.lengthLimit)) }
    }
    self.host = shortened(host)
    self.port = shortened(port)
    self.name = shortened(name)
    self.line = line
  }
}

/// Reads the hosts in plain text, one at a time.
struct HostsInText: IteratorProtocol {
  private var rest: Substring.UnicodeScalarView
  private var line = 1

  init(_ text: Substring) {
    rest = text.unicodeScalars
  }

  mutating func next() -> ListedHost? {
    while let first = rest.first {
      if first == "#" {
        rest = rest.drop { !$0.endsLine }
      } else if first == "," || first.separatesWords {
        rest = rest.dropFirst()
        if first.endsLine, first != "\r" || rest.first != "\n" { line += 1 }
      } else {
        let word = rest.prefix { $0 != "#" && $0 != "," && !$0.separatesWords }
        rest = rest[word.endIndex...]
        return ListedHost(host: String(Substring(word.trimming { $0 == "\"" })), line: line)
      }
    }
    return nil
  }
}

/// Reads the hosts in JSON or YAML, one at a time.
struct HostsInDocument: IteratorProtocol {
  /// The values that are still to be read, the next one last, each with the keys that lead to its hosts.
  private var pending: [(value: JSONValue, path: ArraySlice<String>)]

  /// Starts to read the values to which a list of keys leads. `*` means every key of an object or every element of an
  /// array. An array without `*` also means every element. A missing value is a host without an address.
  init(_ document: JSONValue, path: [String]) {
    pending = [(document, path[...])]
  }

  mutating func next() -> ListedHost? {
    while let (value, path) = pending.popLast() {
      let rest = path.dropFirst()
      switch (value, path.first) {
      case (.array(let elements), let key): pending += elements.reversed().map { ($0, key == "*" ? rest : path) }
      case (.object(let fields), "*"): pending += fields.reversed().map { ($0.value, rest) }
      case (_, let key?): pending.append((value[key] ?? .null, rest))
      case (.object, nil):
        // Prometheus groups hosts with the same labels.
        guard let targets = value["targets"] else {
          let host = value["host"] ?? value["address"]
          return ListedHost(host: host?.text, port: value["port"]?.text, name: value["name"]?.text)
        }
        pending.append((targets, []))
      case (_, nil): return ListedHost(host: value.text)
      }
    }
    return nil
  }
}

extension JSONValue {
  /// The text of a string, number or Boolean; nil for any other value.
  fileprivate var text: String? {
    switch self {
    case .string(let text), .literal(let text): text
    case .null, .array, .object: nil
    }
  }
}

extension Unicode.Scalar {
  /// Whether this is white space. For ASCII, it is faster than `properties.isWhitespace`.
  var separatesWords: Bool { isASCII ? self == " " || ("\t"..."\r").contains(self) : properties.isWhitespace }

  fileprivate var endsLine: Bool {
    ("\n"..."\r").contains(self) || self == "\u{85}" || self == "\u{2028}" || self == "\u{2029}"
  }
}
