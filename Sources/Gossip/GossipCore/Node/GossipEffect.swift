package import JoinMembership

/// An action that a node requests. Effects are carried out in order. Packets and stream messages are not encrypted yet.
package enum GossipEffect: Sendable, Equatable {
  /// Send a packet.
  case sendPacket([UInt8], to: PeerAddress)
  /// Connect before the deadline, and report `opened` or `failed`.
  case openStream(StreamID, to: PeerAddress, deadline: GossipInstant)
  /// Write these bytes, which are one message.
  case sendOnStream(StreamID, [UInt8])
  /// Write an empty line without encryption. A web server answers it, and is recognized by that.
  case sendEmptyLine(StreamID)
  /// Close the stream after everything is written. Its later events are ignored.
  case closeStream(StreamID)

  /// Members have changed.
  case membersChanged([MemberChange])
  /// A join has ended with this result.
  case joinFinished(JoinID, DialResult)
  /// A join has its verdict. `joinFinished` follows, at once unless the seed may be joined.
  case joinDecided(JoinID, JoinVerdict)
  /// This node has left. Its sockets can be closed.
  case left
  /// A member asks for a change or a list of the encryption keys. The response is the input `keyRingResponse`.
  case keyRingRequested(QueryID, KeyRingRequest)
  /// The responses to the input `requestKeys`, by name. Members that do not answer are missing.
  case keyRequestFinished([String: KeyRingResponse])
  /// Log an event.
  case log(GossipLogEvent)
}

/// A change of a member.
package struct MemberChange: Sendable, Hashable {
  /// The kinds of change.
  package enum Kind: String, Sendable {
    /// The member is new, or alive again.
    case joined
    /// Its tags or address have changed, or it has cancelled its leave.
    case updated
    /// It has announced that it leaves.
    case leaving
    /// It has left, or was marked as left.
    case left
    /// It has stopped answering.
    case failed
    /// It was removed from the member list after it had left or failed.
    case removed
  }

  /// The kind of change.
  package let kind: Kind
  /// The member after the change.
  package let member: Member
}

/// An event for the log.
package enum GossipLogEvent: Sendable, Hashable {
  /// A node at another address claims the name of a live member, which keeps it. If `isLasting` is true, two live nodes
  /// have one name. Otherwise the member may have moved.
  case nameConflict(name: String, known: PeerAddress, claimed: PeerAddress, isLasting: Bool)
  /// Another node has the name of this one, and most members know that node.
  case nameConflictLost(name: String, votes: Int, answers: Int)
  /// This node has refuted that it is suspect or dead. The reporter is nil if members remembered an earlier run.
  case refuted(by: String?, incarnation: UInt32)
  /// This node has refuted reports of other members three times within five minutes. Logged once, until they end.
  case refutedOften(at: PeerAddress)
  /// A member answers pings only over streams. Logged once, until it answers a packet.
  case answersOnlyOverStreams(name: String)
  /// A seed has answered over a stream, but nothing from its cluster reaches this node. Logged once, until a join
  /// succeeds.
  case unreachableFrom(seed: PeerAddress)
  /// The state of another member was rejected, because protocol versions are incompatible.
  case mergeRejected(reason: String)
  /// A command cannot be carried out, or a query cannot be answered.
  case commandRejected(reason: String)
  /// There are too many members. Logged once.
  case memberLimitReached
  /// A tag is not sent, because the tag that Dkron members need would not fit otherwise.
  case tagOmitted(name: String)
}
