package import JoinMembership

/// An input of a node: a packet, an event of a stream, the time, or a command of the agent.
package enum GossipInput: Sendable {
  /// A decoded packet and the address that it came from.
  case packet(Packet, from: PeerAddress)
  /// An event of a stream.
  case stream(StreamID, StreamEvent)
  /// The time in `nextDeadline` has come. Sending this too early is harmless.
  case deadlineReached

  /// Join the cluster of a seed. The result is the effect `joinFinished`.
  case join(JoinID, PeerAddress, JoinTerms = JoinTerms())
  /// Ends a join without a result. One that waits for the reply to its announcement runs to its end.
  case cancelJoin(JoinID)
  /// Leave the cluster and stop. The effect `left` follows.
  case leave
  /// Use another address, at which the sockets can already be reached. Members first see this node leave the old one.
  case changeAddress(PeerAddress)
  /// Replace the tags of this node. Tags that `MemberTags.encode` rejects change nothing.
  case setTags([String: String])
  /// Mark a failed member as left in the whole cluster. With `prune`, all members remove it from their lists.
  case forceLeave(name: String, prune: Bool)
  /// The response to the effect `keyRingRequested`.
  case keyRingResponse(QueryID, KeyRingResponse)
  /// Send a request about encryption keys to all members. The effect `keyRequestFinished` follows. A new request
  /// replaces the one before.
  case requestKeys(KeyRingRequest)
}

/// Identifies a join. The agent chooses the number and uses it once.
package struct JoinID: Sendable, Hashable {
  /// The number of the join.
  package let number: UInt64

  /// Creates an identifier.
  package init(_ number: UInt64) {
    self.number = number
  }
}

/// Identifies a stream.
package struct StreamID: Sendable, Hashable {
  /// The side that opened a stream.
  package enum Side: Sendable, Hashable {
    /// Another member.
    case incoming
    /// This node.
    case outgoing
  }

  /// The side that opened the stream.
  package let side: Side
  /// A number that is unique among the streams of this side.
  package let number: UInt64

  /// Creates an identifier.
  package init(_ side: Side, number: UInt64) {
    self.side = side
    self.number = number
  }
}

/// An event of a stream.
package enum StreamEvent: Sendable {
  /// Another member has connected.
  case accepted(from: PeerAddress)
  /// The connection that `openStream` requested is open.
  case opened
  /// The other side has sent its only message.
  case message(StreamMessage)
  /// The other side has sent something other than a gossip message.
  case malformed(WireError)
  /// The other side of an outgoing stream speaks the protocol with this name. No event follows.
  case otherProtocol(String)
  /// The connection could not be opened or is broken, or its message was rejected. No event follows.
  case failed(DialResult)
  /// The other side has closed the stream. No event follows.
  case closed
}
