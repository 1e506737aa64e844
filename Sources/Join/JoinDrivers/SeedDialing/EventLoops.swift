package import NIOCore
internal import NIOPosix

/// The event loops of SwiftNIO's shared group on which members talk to each other.
///
/// Decoding the state of a large cluster occupies a loop for longer than a ping may wait. So packets and connections
/// have different loops, unless the group has only one.
package enum EventLoops {
  private static let all: [any EventLoop] = Array(MultiThreadedEventLoopGroup.singleton.makeIterator())

  /// The loop of the UDP socket of a gossip node.
  package static var packets: any EventLoop { all[0] }
  /// The loop of TCP connections to and from members.
  package static var connections: any EventLoop { all[all.count - 1] }
}
