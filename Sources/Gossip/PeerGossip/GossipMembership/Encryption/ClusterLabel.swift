/// The name of a cluster, which separates clusters in one network.
///
/// Each packet and the first message of each stream start with the label, which is not encrypted. An empty label is not
/// sent.
struct ClusterLabel: Sendable, Hashable {
  /// The first byte of a label header, as in memberlist.
  static let messageType: UInt8 = 244
  /// The maximum length in bytes.
  static let limit = 255

  /// The label in UTF-8.
  let bytes: [UInt8]

  /// The empty label.
  static let none = ClusterLabel(bytes: [])

  /// Creates a label; nil if it is too long.
  init?(_ text: String) {
    guard text.utf8.count <= Self.limit else { return nil }
    bytes = Array(text.utf8)
  }

  private init(bytes: [UInt8]) {
    self.bytes = bytes
  }

  /// The bytes that come before a packet or the first message of a stream.
  var header: [UInt8] { bytes.isEmpty ? [] : [Self.messageType, UInt8(bytes.count)] + bytes }

  /// The result of `readHeader`.
  enum Header: Equatable {
    /// More bytes are needed.
    case incomplete
    /// The label and the length of its header.
    case label(ClusterLabel, length: Int)
    /// A header with an empty label, which is invalid.
    case malformed
  }

  /// Reads the header at the start of some bytes. Without a header, the label is empty.
  static func readHeader(_ bytes: ArraySlice<UInt8>) -> Header {
    guard let first = bytes.first else { return .incomplete }
    guard first == messageType else { return .label(.none, length: 0) }
    guard bytes.count >= 2 else { return .incomplete }
    let count = Int(bytes[bytes.startIndex + 1])
    guard count > 0 else { return .malformed }
    guard bytes.count >= 2 + count else { return .incomplete }
    return .label(ClusterLabel(bytes: Array(bytes.dropFirst(2).prefix(count))), length: 2 + count)
  }
}
