internal import GossipCore
internal import JoinPrimitives
internal import LocalSystem
internal import Synchronization

/// Limits the streams that other nodes open, and the bytes that all streams have buffered.
///
/// A stream counts until the node has handled all its inputs, even if its connection is already closed. Otherwise, many
/// short streams could fill the input queue.
final class StreamLimiter: Sendable {
  /// The maximum number of incoming streams.
  static var limit: Int { Share.gossipStreams.limit }
  /// The maximum number of buffered bytes. A compressed message counts before and after decompression.
  static let byteLimit = 64 << 20

  private struct Usage {
    var streams = 0
    var bytes = 0
  }

  /// Addresses that share a part of both limits.
  private struct AddressGroup: Hashable {
    let prefix: [UInt8]
    /// The size of the part in quarters.
    let quarters: Int

    /// The groups of an address. One address may use half of the limits, so that it cannot block the others. An IPv6
    /// machine can use any address of its /64 network, so the whole network may use only three quarters.
    static func all(of address: IPAddress) -> [AddressGroup] {
      let groups = [AddressGroup(prefix: [], quarters: 4), AddressGroup(prefix: address.bytes, quarters: 2)]
      guard address.family == .v6 else { return groups }
      return groups + [AddressGroup(prefix: Array(address.bytes.prefix(8)), quarters: 3)]
    }
  }

  private struct State {
    var last: UInt64 = 0
    var streams: [StreamID: (address: IPAddress, usage: Usage)] = [:]
    var groups: [AddressGroup: Usage] = [:]

    /// The streams and bytes that an address can still use.
    func available(to address: IPAddress) -> Usage {
      let limit: Int = StreamLimiter.limit
      let available = AddressGroup.all(of: address).map { group in
        let used = groups[group] ?? Usage()
        return Usage(
          streams: limit * group.quarters / 4 - used.streams, bytes: byteLimit * group.quarters / 4 - used.bytes)
      }
      return Usage(streams: available.map(\.streams).min() ?? 0, bytes: available.map(\.bytes).min() ?? 0)
    }

    mutating func add(_ usage: Usage, to id: StreamID, of address: IPAddress) {
      streams[id, default: (address, Usage())].usage.streams += usage.streams
      streams[id, default: (address, Usage())].usage.bytes += usage.bytes
      for group in AddressGroup.all(of: address) {
        groups[group, default: Usage()].streams += usage.streams
        groups[group, default: Usage()].bytes += usage.bytes
      }
    }

    mutating func remove(_ id: StreamID) {
      guard let (address, usage) = streams.removeValue(forKey: id) else { return }
      for group in AddressGroup.all(of: address) {
        guard let used = groups[group] else { continue }
        let rest = Usage(streams: used.streams - usage.streams, bytes: used.bytes - usage.bytes)
        groups[group] = rest.streams == 0 && rest.bytes == 0 ? nil : rest
      }
    }
  }

  private let state = Mutex(State())

  /// Returns an ID for a stream that this address has opened; nil if too many are open.
  func admit(from address: IPAddress) -> StreamID? {
    state.withLock { state in
      guard state.available(to: address).streams > 0 else { return nil }
      state.last += 1
      let id = StreamID(.incoming, number: state.last)
      state.add(Usage(streams: 1), to: id, of: address)
      return id
    }
  }

  /// The number of bytes that streams to and from an address can still buffer.
  func availableBytes(for address: IPAddress) -> Int { state.withLock { $0.available(to: address).bytes } }

  /// Counts buffered bytes of a stream. Returns false if they exceed a limit.
  func reserve(_ bytes: Int, for id: StreamID, of address: IPAddress) -> Bool {
    state.withLock { state in
      guard bytes <= state.available(to: address).bytes else { return false }
      state.add(Usage(bytes: bytes), to: id, of: address)
      return true
    }
  }

  /// Releases everything that a stream has used. A second call has no effect.
  func release(_ id: StreamID) {
    state.withLock { $0.remove(id) }
  }
}
