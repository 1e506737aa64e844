import JoinPrimitives

/// Validates names, keys and addresses. Each function throws if the value is invalid.
enum ValueValidator {
  /// Checks the name of a node. File names and log lines contain it, so only characters that are safe there are
  /// allowed.
  static func checkNodeName(_ text: String) throws(ValueError) {
    let invalid = text.unicodeScalars.first {
      !$0.isASCII || !($0.properties.isAlphabetic || ("0"..."9") ~= $0 || "-._".unicodeScalars.contains($0))
    }
    if invalid == nil, text.utf8.count <= 128, text != ".", text != ".." { return }
    if text.contains("{{") || hasPlaceholder(text) {
      throw ValueError(
        "a placeholder was not replaced", remedy: "write the name, or remove the setting to use the host name")
    }
    let cause = invalid.map { ", but this one contains \($0.nameInMessages)" } ?? ""
    throw ValueError(
      "a node name has at most 128 letters, digits, '-', '.' and '_'\(cause)", remedy: "use a name like web-1.example")
  }

  /// Checks a cluster label. Its length is sent as one byte.
  static func checkClusterLabel(_ text: String) throws(ValueError) {
    if text.utf8.count > 255 {
      throw ValueError("the label is longer than 255 bytes", remedy: "use a shorter one, like blue")
    }
  }

  /// Checks the address of a server: `host`, `host:port`, `:port` for all interfaces, or a template. Port 0 is any free
  /// port.
  static func checkListenAddress(_ text: String) throws(ValueError) {
    _ = try parseListenAddress(text)
  }

  /// Checks the address at which this node listens for other members. It has the same form as other listen addresses,
  /// but needs a fixed port.
  static func checkBindAddress(_ text: String) throws(ValueError) {
    let address = try parseListenAddress(text)
    if address.port == 0 {
      throw ValueError("other members cannot dial port 0", remedy: "use a fixed port, for example 8946")
    }
    if case .address(let ip)? = address.host, !ip.isUnspecified { try checkAssignable(ip) }
  }

  /// Checks the address at which other members reach this node: `host`, `host:port` or a template.
  static func checkAdvertisedAddress(_ text: String) throws(ValueError) {
    let text = try replacingTemplate(in: text)
    let address: HostPort
    do {
      address = try HostPort(parsing: text)
    } catch {
      if let port = UInt16(text.trimmingPrefix(":")), port > 0 {
        throw ValueError("'\(text)' is only a port", remedy: "write the address too, like 10.0.0.5:\(port)")
      }
      throw addressError(error, in: text)
    }
    if let corrected = HostPort.addingMissingBrackets(to: text) { throw missingBrackets(corrected) }
    guard case .address(let ip) = address.host else { return }
    if ip.isUnspecified {
      throw ValueError("other members cannot dial \(ip)", remedy: "write the address at which they reach this node")
    }
    try checkAssignable(ip)
  }

  /// Returns the address. For a template, returns an example address with the same port.
  private static func parseListenAddress(_ text: String) throws(ValueError) -> ListenAddress {
    let text = try replacingTemplate(in: text)
    let address: ListenAddress
    do {
      address = try ListenAddress(parsing: text)
    } catch {
      throw addressError(error, in: text)
    }
    if let corrected = HostPort.addingMissingBrackets(to: text) { throw missingBrackets(corrected) }
    return address
  }

  private static func checkAssignable(_ ip: IPAddress) throws(ValueError) {
    if ip.isUnassignable {
      throw ValueError("no machine can have the address \(ip)", remedy: "write the address of this machine")
    }
  }

  /// Returns an example address with the same port instead of a template, and any other text unchanged.
  private static func replacingTemplate(in text: String) throws(ValueError) -> String {
    guard let start = text.ranges(of: "{{").last?.upperBound else { return text }
    guard let end = text[start...].ranges(of: "}}").last?.upperBound else {
      throw ValueError("the template has no closing }}", remedy: "add it")
    }
    let suffix = text[end...]
    return suffix.lastIndex(of: ":") == suffix.startIndex ? "127.0.0.1\(suffix)" : "127.0.0.1"
  }

  private static func missingBrackets(_ corrected: String) -> ValueError {
    ValueError("an IPv6 address with a port needs brackets", remedy: "write \(corrected)")
  }

  /// Returns whether the text contains a variable of a shell or of Kubernetes, or Go's output for a missing value.
  private static func hasPlaceholder(_ text: String) -> Bool {
    ["${", "$(", "<no value>"].contains(where: text.contains)
  }

  private static func addressError(_ error: HostPortError, in text: String) -> ValueError {
    if hasPlaceholder(text) {
      return ValueError("a placeholder was not replaced", remedy: "write the address, or set the variable")
    }
    // A URL may contain a password, so the message does not quote it.
    if text.contains("://") {
      return ValueError("the value is a URL", remedy: "write only the address and the port, like 10.0.0.5:8946")
    }
    if let port = UInt16(text), port > 0 {
      return ValueError("'\(text)' is only a port", remedy: "write :\(text) for all addresses of this machine")
    }
    if let corrected = HostPort.addingMissingBrackets(to: text) { return missingBrackets(corrected) }
    let words = text.split(whereSeparator: \.isWhitespace)
    if words.count > 1, words.allSatisfy({ IPAddress($0) != nil }) {
      return ValueError("the value contains \(words.count) addresses", remedy: "use only one of them")
    }
    return ValueError(error.description, remedy: "write it like 10.0.0.5:8946 or [2001:db8::1]:8946")
  }
}
