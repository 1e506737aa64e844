internal import JoinPrimitives

/// The answer of a name server for a name that exists.
struct DNSAnswer: Sendable {
  /// The name in the question, with its search domain.
  let name: DNSName
  let server: HostPort
  /// The records of all sections; empty if the answer is truncated before the first record that was asked for.
  let records: [DNSRecord]
  /// Whether the answer is too long for UDP without EDNS.
  let isLong: Bool
  /// Whether records are missing, because the answer is too long for UDP, and TCP has failed.
  let isTruncated: Bool

  /// The error for an answer without records.
  static let emptyFailure: NameResolutionError.Reason = .failed("the answer is too long for UDP, and TCP has failed")

  /// The addresses of the name, or of the actual name if it is an alias.
  var addresses: [IPAddress] {
    var name: DNSName = name
    return records.compactMap { record in
      guard record.name == name else { return nil }
      if case .alias(let actualName) = record.content { name = actualName }
      return if case .address(let address) = record.content { address } else { nil }
    }
  }

  /// Tells the current lookup if records are missing.
  func warnIfTruncated() async {
    guard isTruncated else { return }
    await PartialResults.current?.warn(
      "the DNS answer for \(name) is cut off, so addresses are missing; allow TCP to the name server \(server)")
  }
}
