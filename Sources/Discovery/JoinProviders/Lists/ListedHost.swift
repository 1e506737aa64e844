import JoinDiscovery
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
  /// The mistake in the text around the host, if there is one.
  var mistake: Mistake?
  /// Why the text around the host may have another meaning.
  var warning: String?
  /// Whether this stands for a row of a table that has been turned into a comment.
  var isCommentedOut: Bool = false

  init(host: String?, port: String? = nil, name: String? = nil, line: Int? = nil) {
    func shortened(_ text: String?) -> String? {
      text.map { String(Substring($0.unicodeScalars.prefix(Self.lengthLimit).trimming(while: \.separatesWords))) }
    }
    self.host = shortened(host)
    self.port = shortened(port)
    self.name = shortened(name)
    self.line = line
  }
}

extension ListedHost {
  /// Why a host is invalid, and what to do.
  struct Mistake: Error {
    let message: String
    var remedy: String = "correct the host, or remove it from the list"
  }

  /// The IP address; nil for a name, and if the host is invalid or skipped.
  var address: IPAddress? { if case .seed(let seed)? = try? result() { seed.address } else { nil } }

  /// Returns the seed or the host name, or why the host is skipped.
  func result() throws(Mistake) -> RowResult {
    if let mistake { throw mistake }
    // The program jq prints `null` for a missing value.
    guard var text = host, !text.isEmpty, text != "null" else { return .skipped("without an address") }
    if text.utf8.contains(UInt8(ascii: "/")), let subnet = Subnet(text) {
      guard let address = subnet.hostAddress else { throw Mistake(message: "'\(text)' is a network, not a host") }
      text = "\(address)"
    }
    var parsed: HostPort
    do throws(HostPortError) {
      parsed = try HostPort(parsing: text)
      if let port, !port.isEmpty {
        // Spreadsheets write `8946.0`.
        let dot = port.lastIndex { $0 != "0" }
        let number = if let dot, port[dot] == ".", port.last == "0" { port[..<dot] } else { port[...] }
        parsed = HostPort(host: parsed.host, port: try HostPort(parsing: "host:" + number).port)
      }
    } catch {
      throw Mistake(message: error.description)
    }
    switch parsed.host {
    case .address(let address) where address.isUnassignable: return .skipped("without an address")
    case .address(let address) where address.family == .v4 && address.bytes.first == 255:
      throw Mistake(message: "'\(address)' is a netmask, not a host")
    case .address(let address): return .seed(Seed(address, port: parsed.port, name: name))
    case .name: return .host(parsed)
    }
  }
}

extension Unicode.Scalar {
  /// Whether this is white space. For ASCII, it is faster than `properties.isWhitespace`.
  var separatesWords: Bool { isASCII ? self == " " || ("\t"..."\r").contains(self) : properties.isWhitespace }
}

extension Character {
  /// The same as `isWhitespace`, but faster for ASCII.
  var separatesWords: Bool { unicodeScalars.first?.separatesWords == true }
}
