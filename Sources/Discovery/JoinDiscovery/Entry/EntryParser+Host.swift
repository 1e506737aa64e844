import JoinPrimitives

extension EntryParser {
  /// Parses an address or host name.
  func parseHost() throws(EntryError) -> HostPort {
    if let mistake = hostMistake() { throw mistake }
    let hostPort: HostPort
    do {
      hostPort = try HostPort(parsing: text)
    } catch {
      let (invalidPart, remedy) = Self.explain(error)
      var position = 0
      if let invalidPart, text.hasSuffix(invalidPart) {
        position = text.unicodeScalars.count - invalidPart.unicodeScalars.count
      }
      throw self.error(UntrustedText.excerpt(error.description), at: position, remedy: remedy)
    }
    if case .address(let address) = hostPort.host, address.isUnassignable {
      throw error(
        "\(address) is not the address of a machine", at: 0, remedy: "give the address that a member advertises")
    }
    return hostPort
  }

  /// Returns the error for a common mistake that `HostPortError` does not explain well.
  private func hostMistake() -> EntryError? {
    if text.lowercased().hasPrefix("srv+") {
      return error(
        "an entry cannot begin with srv+", remedy: "write provider=dns type=srv name=…, with the name after srv+")
    }
    let words = text.split { $0.isWhitespace || $0 == "," }
    if words.count > 1 {
      guard words[0] != "provider", words.allSatisfy({ (try? HostPort(parsing: String($0))) != nil }) else {
        return error(
          "the entry is neither a host nor key=value pairs",
          remedy: "give one host, or a query that begins with provider=NAME")
      }
      // `EntryList` splits hosts at commas, except in a text that is a JSON array, so this entry comes from one.
      if text.contains(",") {
        return error("the entry contains several hosts", remedy: "give each host its own entry")
      }
      return error(
        "the entry contains several hosts", corrected: Correction(hosts: words.joined(separator: ",")),
        remedy: "separate hosts with commas, or give each its own entry")
    }
    if let corrected = HostPort.addingMissingBrackets(to: text),
      case .address(let address)? = try? HostPort(parsing: corrected).host, !address.isUnassignable
    {
      let alternative = IPAddress(text) == nil ? "" : ", or [\(text)] for an address without a port"
      return error(
        "an IPv6 address with a port needs brackets", corrected: Correction(hosts: corrected),
        remedy: "write \(corrected)\(alternative)")
    }
    if text.contains("/"), Subnet(text) != nil {
      return error("the entry has a prefix length", remedy: "write the address of a member, without the part from '/'")
    }
    if text.hasPrefix("@env:") || text.hasPrefix("@file:") {
      return error(
        "the entry is a reference, not a host", at: 0,
        remedy: "give the host itself; references are for the values of a provider=… entry")
    }
    if text.contains("@") {
      return error("a host cannot have a user name or password", at: 0, remedy: "give only the host and its port")
    }
    if text.contains("://") {
      return error(
        "the entry is a URL, not a host", at: 0,
        corrected: memberInURL().map { Correction(hosts: $0.description) },
        remedy: "give only the host and its gossip port")
    }
    // For example `${SEED}`, `$(SEED)`, `$SEED`, `%SEED%` or `<address>`.
    if text.utf8.contains(where: "$%<".utf8.contains), text.contains(/\$[\w{(]|%\w+%|<[^>]+>/) {
      return error(
        "the placeholder in \(UntrustedText.excerpt(text, limit: 60)) was not filled in", at: 0,
        remedy: "write the host itself, or check the tool that should fill it in")
    }
    return nil
  }

  /// Returns the host of a URL that names a member. Other URLs name a source of members, as in `dns://10.0.0.2/nodes`,
  /// or the port of a web server.
  private func memberInURL() -> HostPort? {
    guard let separator = text.firstRange(of: "://") else { return nil }
    let rest = text[separator.upperBound...]
    let authority = rest.prefix { !"/?#".contains($0) }
    guard let host = try? HostPort(parsing: String(authority)) else { return nil }
    if host.port == 8946 { return host }
    guard ["", "/"].contains(rest[authority.endIndex...]) else { return nil }
    let schemes = host.port == nil ? ["tcp", "udp", "http", "https"] : ["tcp", "udp"]
    return schemes.contains(text[..<separator.lowerBound].lowercased()) ? host : nil
  }

  /// Returns whether an invalid address is a name in brackets, or a host with two ports.
  private static func beginsWithHost(_ text: String) -> Bool {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count <= 3 && !parts.contains("") && (try? HostPort(parsing: String(parts[0]))) != nil
  }

  /// Returns the remedy, and the invalid part of the entry. The part is nil if something is missing instead.
  private static func explain(_ error: HostPortError) -> (invalidPart: String?, remedy: String) {
    switch error {
    case .empty: (nil, "write a host name or an IP address, with or without a port")
    case .missingBracket: (nil, "write an IPv6 address as [address]:port, and a name without brackets")
    case .badAddress(let part) where beginsWithHost(part):
      (part, "write the host without brackets, and at most one port")
    case .badAddress(let part): (part, "write four numbers from 0 to 255, or a full IPv6 address")
    case .badPort(let part): (part, "correct the port, or leave it out")
    case .badName(let part): (part, "correct the host name, which consists of letters, digits, '-', '_' and dots")
    case .unexpectedSuffix(let part): (part, "write [address]:port")
    }
  }
}
