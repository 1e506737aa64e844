import JoinPrimitives

/// Collects the headers of a response from the lines that libcurl passes on.
struct HeadParser {
  /// The maximum size of all lines in bytes. libcurl 7 limits only a single one.
  private static let sizeLimit: Int = 100 << 10

  private(set) var headers: [(name: String, value: String)] = []
  /// The size of all lines, including those of a proxy and of interim responses.
  private(set) var size: Int = 0

  var isTooLarge: Bool { size > Self.sizeLimit }

  /// Whether it is clear where the body ends. Otherwise libcurl would guess, and a part could pass for the whole.
  var isUnambiguous: Bool {
    func values(of name: String) -> [String] { headers.filter { $0.name.lowercased() == name }.map(\.value) }
    let lengths = Set(values(of: "content-length").map { Int64($0) ?? -1 })
    let encodings: [String] = values(of: "transfer-encoding").map { $0.lowercased() }
    return headers.allSatisfy(\.name.isHTTPToken) && lengths.count <= 1 && lengths.allSatisfy { $0 >= 0 }
      && (encodings.isEmpty || encodings == ["chunked"])
  }

  /// Reads a line. Returns whether it is the empty one that ends a head.
  mutating func read(_ line: UnsafeRawBufferPointer) -> Bool {
    size += line.count
    if line.first == UInt8(ascii: "\r") || line.first == UInt8(ascii: "\n") { return true }
    if line.starts(with: "HTTP/".utf8) {
      headers = []
    } else if line.first.map(Self.isSpace) == true, let last = headers.indices.last {
      // The line continues the previous one (RFC 9112, section 5.2).
      headers[last].value += " \(Self.text(line[...]))"
    } else {
      let name = line.prefix { $0 != UInt8(ascii: ":") }
      headers.append((String(decoding: name, as: UTF8.self), Self.text(line.dropFirst(name.count + 1))))
    }
    return false
  }

  private static func isSpace(_ byte: UInt8) -> Bool { byte <= UInt8(ascii: " ") }

  private static func text(_ bytes: Slice<UnsafeRawBufferPointer>) -> String {
    String(decoding: bytes.trimming(while: isSpace), as: UTF8.self)
  }
}

extension String {
  /// Whether this can be a method or the name of a header (RFC 9110, section 5.6.2).
  var isHTTPToken: Bool {
    !isEmpty && utf8.allSatisfy { $0.isVisibleASCII && !#""(),/:;<=>?@[\]{}"#.utf8.contains($0) }
  }
}
