package import JoinPrimitives

/// Sends DNS queries itself, for records that a `NameResolver` cannot return.
package protocol DNSClient: Sendable {
  /// Returns all records in the response to a question, including additional ones such as the addresses of an SRV
  /// record's target.
  ///
  /// `server` is the name server to ask. If it is nil, those of this machine are asked, with its search domains. Throws
  /// `notFound` if the name does not exist or has no record of the type.
  func records(
    for question: DNSQuestion, from server: HostPort?, timeout: Duration
  ) async throws(NameResolutionError) -> [DNSRecord]

  /// Asks all machines in the local networks (multicast DNS, RFC 6762) until `duration` has passed.
  ///
  /// A machine answers separately in each of its networks, so responses are collected for a short time. `receive` gets
  /// the records of each response in an array of its own. It returns all further questions that are still open, or nil
  /// to end the query.
  func multicast(
    _ questions: [DNSQuestion], for duration: Duration, receive: ([[DNSRecord]]) async -> [DNSQuestion]?
  ) async throws(NameResolutionError)
}

/// A domain name as a list of labels. ASCII letters are in lower case, because their case has no meaning in DNS.
///
/// The label of a service instance in multicast DNS can contain dots and spaces.
package struct DNSName: Hashable, Sendable {
  /// The labels, without the empty one of the root.
  package let labels: [String]
  /// Whether the name was written with a dot at its end, so that search domains do not apply. Comparisons ignore this.
  package let isAbsolute: Bool

  /// Creates a name from its labels.
  package init(labels: [String], isAbsolute: Bool = false) {
    self.isAbsolute = isAbsolute
    self.labels = labels.map { label in label.map { $0.isASCII ? $0.lowercased() : String($0) }.joined() }
  }

  /// Parses a name with or without the dot at its end. Returns nil if a label is empty or the name is too long.
  package init?(_ text: String) {
    let name: String = text.withoutFinalDot
    let labels = name.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    guard labels.allSatisfy({ (1...63).contains($0.utf8.count) }), name.utf8.count <= 253 else { return nil }
    self.init(labels: labels, isAbsolute: text.hasSuffix("."))
  }

  package static func == (left: Self, right: Self) -> Bool { left.labels == right.labels }

  package func hash(into hasher: inout Hasher) { hasher.combine(labels) }
}

extension DNSName: CustomStringConvertible {
  /// The labels with dots between them.
  package var description: String { labels.joined(separator: ".") }
}

/// A question to a name server: the records of one type for a name.
package struct DNSQuestion: Hashable, Sendable {
  /// The type of the records, with its number in DNS.
  package enum RecordType: UInt16, Sendable {
    /// IPv4 addresses.
    case a = 1
    /// Another name, in multicast DNS the instances of a service.
    case ptr = 12
    /// IPv6 addresses.
    case aaaa = 28
    /// Hosts and ports of a service.
    case srv = 33
  }

  /// The name.
  package let name: DNSName
  /// The type of the records.
  package let type: RecordType

  /// Creates a question.
  package init(_ name: DNSName, _ type: RecordType) {
    self.name = name
    self.type = type
  }
}

/// A record from a DNS response.
package struct DNSRecord: Hashable, Sendable {
  /// The content of a record.
  package enum Content: Hashable, Sendable {
    /// The address in an A or AAAA record.
    case address(IPAddress)
    /// The actual name behind an alias, from a CNAME record.
    case alias(DNSName)
    /// The name in a PTR record.
    case pointer(DNSName)
    /// The host and port in an SRV record (RFC 2782). A lower priority comes first. Without a target, its `labels` are
    /// empty.
    case service(target: DNSName, port: UInt16, priority: UInt16, weight: UInt16)
  }

  /// The name that the record belongs to.
  package let name: DNSName
  /// The content.
  package let content: Content

  /// Creates a record.
  package init(_ name: DNSName, _ content: Content) {
    self.name = name
    self.content = content
  }
}

extension StringProtocol {
  /// Whether the text is a label of a host name (RFC 1123): up to 63 lower-case letters, digits and inner hyphens.
  package var isDNSLabel: Bool {
    (1...63).contains(utf8.count) && !hasPrefix("-") && !hasSuffix("-")
      && unicodeScalars.allSatisfy { ("a"..."z") ~= $0 || ("0"..."9") ~= $0 || $0 == "-" }
  }
}
