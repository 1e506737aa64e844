/// The protocol versions that a node understands and speaks: the field `Vsn` of memberlist.
///
/// All nodes speak version 2 of memberlist. The highest version shows which other messages a node understands.
package struct ProtocolVersions: Sendable, Hashable {
  /// The versions of one protocol.
  package struct VersionRange: Sendable, Hashable {
    /// The lowest version that the node understands.
    package var min: UInt8
    /// The highest version that the node understands.
    package var max: UInt8
    /// The version that the node speaks.
    package var current: UInt8

    var isInvalid: Bool { min == 0 || max == 0 || min > max }
  }

  /// The memberlist protocol.
  package var memberlist: VersionRange
  /// The Serf protocol, which is built on memberlist.
  package var serf: VersionRange

  /// The versions of a Dkron agent.
  static let dkron = ProtocolVersions(
    memberlist: VersionRange(min: 1, max: 5, current: 2), serf: VersionRange(min: 2, max: 5, current: 4))
  /// The versions of a Serf agent.
  static let serf = ProtocolVersions(
    memberlist: VersionRange(min: 1, max: 5, current: 2), serf: VersionRange(min: 2, max: 5, current: 5))
  /// The versions of a node that does not announce any. Memberlist rejects the whole state that contains such a node.
  static let unknown = ProtocolVersions(
    memberlist: VersionRange(min: 0, max: 0, current: 0), serf: VersionRange(min: 0, max: 0, current: 0))

  /// The six bytes of the field `Vsn`.
  package var wire: [UInt8] {
    [memberlist.min, memberlist.max, memberlist.current, serf.min, serf.max, serf.current]
  }

  /// Whether the node answers a ping over a stream.
  var understandsStreamPing: Bool { memberlist.max >= 3 }
  /// Whether the node can answer an indirect ping with a nack.
  var understandsNack: Bool { memberlist.max >= 4 }
  /// Whether the node accepts packets with a checksum.
  var understandsChecksum: Bool { memberlist.max >= 5 }
  /// Whether the node forwards the message in a relay.
  var understandsRelay: Bool { memberlist.max >= 5 }
}

extension ProtocolVersions {
  /// Decodes the field `Vsn`.
  init(wire: [UInt8]) {
    guard wire.count >= 6 else {
      self = .unknown
      return
    }
    memberlist = VersionRange(min: wire[0], max: wire[1], current: wire[2])
    serf = VersionRange(min: wire[3], max: wire[4], current: wire[5])
  }
}
