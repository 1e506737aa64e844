/// The part of a node that an ack needs, so that pings get their answer while the node is busy.
package struct PingResponder: Sendable {
  let name: String
  let payload: [UInt8]

  /// Returns the acks for the pings in a packet, and notes them in it. The node must still receive the packet.
  package func answer(_ packet: inout Packet, from sender: PeerAddress) -> [(bytes: [UInt8], receiver: PeerAddress)] {
    var acks: [(bytes: [UInt8], receiver: PeerAddress)] = []
    for case .ping(let ping) in packet.messages where ping.isFor(name) {
      acks.append((PacketMessage.ack(Ack(sequence: ping.sequence, payload: payload)).encoded, ping.source ?? sender))
    }
    packet.sentAckSizes = acks.map(\.bytes.count)
    return acks
  }
}

extension GossipNode {
  /// Answers pings as this node would now, but without broadcasts.
  package var pingResponder: PingResponder { PingResponder(name: configuration.name, payload: coordinatePayload) }
}

extension Ping {
  /// Returns whether the node with this name may answer.
  func isFor(_ name: String) -> Bool { node.isEmpty || node == name }
}
