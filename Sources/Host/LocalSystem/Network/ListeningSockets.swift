package import JoinPrimitives

/// The sockets at which programs of this machine listen.
package enum ListeningSockets {
  /// `TCP_LISTEN` in linux/tcp_states.h.
  private static let listenState: String = "0A"

  /// Returns the addresses at which programs listen on a port. Blocks the thread.
  package static func addresses(port: UInt16) -> Set<IPAddress> {
    // The kernel lists these sockets first. A busy server has very many others.
    let lines: [[Substring]] = ["/proc/net/tcp", "/proc/net/tcp6"].flatMap {
      ProcFile.leadingRows(of: $0, count: 4) { $0[3] == listenState }
    }
    // The first fields are a number, the local address, the remote address and the state.
    return Set(
      lines.compactMap { fields in
        let local: [Substring] = fields[1].split(separator: ":")
        guard local.count == 2, UInt16(local[1], radix: 16) == port else { return nil }
        return address(local[0])
      })
  }

  /// Returns the number of the socket that receives packets for an address. A restarted program has another one.
  /// Blocks the thread.
  package static func inode(ofUDP receiver: IPAddress, port: UInt16) -> Int? {
    ["/proc/net/udp", "/proc/net/udp6"].flatMap { ProcFile.fields(of: $0, count: 10) }.compactMap { fields in
      let local: [Substring] = fields[1].split(separator: ":")
      guard local.count == 2, UInt16(local[1], radix: 16) == port, let bound = address(local[0]) else { return nil }
      return bound == receiver || bound.isUnspecified ? Int(fields[9]) : nil
    }.max()
  }

  /// Reads an address that consists of 32-bit words in the byte order of this machine.
  private static func address(_ hex: Substring) -> IPAddress? {
    let words: [UInt32] = stride(from: 0, to: hex.count, by: 8).compactMap {
      UInt32(hex.dropFirst($0).prefix(8), radix: 16)
    }
    return IPAddress(bytes: words.withUnsafeBytes { Array($0) })
  }
}
