internal import JoinPrimitives

/// A message that contains another one in compressed form.
struct CompressedMessage {
  /// 0 for LZW, the only algorithm of memberlist.
  var algorithm: UInt8 = 0
  var buffer: [UInt8]

  /// Returns the message inside. Throws if it has more than `limit` bytes.
  func decompressed(limit: Int) throws(WireError) -> [UInt8] {
    guard algorithm == 0 else { throw .badCompression }
    return try LZW.decode(buffer, limit: limit)
  }

  /// Compresses a message if that makes it shorter.
  static func compress(_ message: [UInt8]) -> [UInt8] {
    let compressed = CompressedMessage(compressing: message).encoded(MessageType.compressed.rawValue)
    return compressed.count < message.count ? compressed : message
  }
}

extension CompressedMessage: WireMessage {
  static let arrayOrder = ["Algo", "Buf"]

  init(compressing message: [UInt8]) { self.init(buffer: LZW.encode(message)) }

  init(_ fields: WireFields) throws(WireError) {
    algorithm = try fields.number("Algo")
    buffer = try fields.bytes("Buf")
  }

  var body: MessagePackValue { .fields(["Algo": .unsigned(UInt64(algorithm)), "Buf": .raw(buffer)]) }
}

/// The Lempel-Ziv-Welch compression of memberlist: least significant bit first, literals of 8 bits, codes of 9 to 12
/// bits. Code 256 clears the table, and 257 ends the data.
enum LZW {
  private static let clear = 256
  private static let end = 257
  private static let maximumWidth = 12
  private static let maximumCode = 1 << maximumWidth - 1

  /// Decompresses bytes. Throws if the result has more than `limit` bytes.
  static func decode(_ bytes: some Collection<UInt8>, limit: Int) throws(WireError) -> [UInt8] {
    // It grows ahead of its `count` bytes, since appending each byte would take most of the time.
    var output: [UInt8] = []
    var count: Int = 0
    // The place in the output at which each phrase has first occurred.
    var table: [Range<Int>] = []
    table.reserveCapacity(min(bytes.count, maximumCode))
    var width = 9
    // Nil at the start, after a clear code, and while the table is full. No entry is added then.
    var previous: Range<Int>?
    var bits = 0
    var bitCount = 0

    for byte in bytes {
      bits |= Int(byte) << bitCount
      bitCount += 8
      guard bitCount >= width else { continue }
      let code = bits & (1 << width - 1)
      bits >>= width
      bitCount -= width
      if code == end {
        output.removeLast(output.count - count)
        return output
      }
      if code == clear {
        width = 9
        previous = nil
        table.removeAll(keepingCapacity: true)
        continue
      }
      // A code can also refer to the entry that it adds.
      let newCode = end + 1 + table.count
      guard code < newCode || code == newCode && previous != nil else { throw .badCompression }
      if let previous { table.append(previous.lowerBound..<previous.upperBound + 1) }
      let phrase: Range<Int>? = code < clear ? nil : table[code - end - 1]
      let start: Int = count
      count += phrase?.count ?? 1
      guard count <= limit else { throw .tooLong(limit: limit) }
      if count > output.count { output += repeatElement(0, count: min(count + bytes.count * 2, limit) - output.count) }
      if let phrase {
        // A phrase ends at `start` at the latest, and both ranges end within `count`.
        output.withUnsafeMutableBytes { all in
          UnsafeMutableRawBufferPointer(rebasing: all[start..<count])
            .copyMemory(from: UnsafeRawBufferPointer(rebasing: all[phrase]))
        }
        // Its last byte may have been written only just now.
        output[count - 1] = output[phrase.upperBound - 1]
      } else {
        output[start] = UInt8(code)
      }
      previous = start..<count
      if end + 1 + table.count == 1 << width {
        if width < maximumWidth { width += 1 } else { previous = nil }
      }
    }
    throw .truncated
  }

  /// Compresses bytes: always the longest known phrase first, and a new table before the last code would be assigned.
  static func encode(_ bytes: [UInt8]) -> [UInt8] {
    let codesPerTable: Int = maximumCode - end
    var codes: [Int] = [clear]
    var phrases = Phrases(forInputOf: bytes.count)
    var position: Int = 0
    while position < bytes.count {
      codes.append(phrases.takeLongest(of: bytes, at: &position))
      if codes.count % (codesPerTable + 1) == 0 {
        codes.append(clear)
        phrases = Phrases(forInputOf: bytes.count - position)
      }
    }
    codes.append(end)
    return pack(codes)
  }

  /// Joins codes, the lowest bit first. Each code adds a phrase, and is as wide as the highest code before it needs.
  private static func pack(_ codes: [Int]) -> [UInt8] {
    var output = [UInt8](repeating: 0, count: codes.count * maximumWidth / 8 + 3)
    var (offset, highest) = (0, end)
    for code in codes {
      let shifted: Int = code << (offset % 8)
      for part in 0..<3 { output[offset / 8 + part] |= UInt8(truncatingIfNeeded: shifted >> (8 * part)) }
      offset += Int.bitWidth - highest.leadingZeroBitCount
      highest = code == clear ? end : highest + 1
    }
    output.removeLast(output.count - (offset + 7) / 8)
    return output
  }

  /// The phrases of more than one byte, in chained buckets. With a `Dictionary`, hashing would take most of the time.
  private struct Phrases {
    private struct Phrase {
      let prefix: UInt16
      let lastByte: UInt8
      /// The code of the next phrase in the bucket; 0 at its end.
      let next: UInt16
    }

    /// In the order of their codes.
    private var phrases: [Phrase] = []
    /// The code of the first phrase of each bucket.
    private var buckets: [UInt16]

    init(forInputOf count: Int) {
      buckets = Array(repeating: 0, count: 1 << (Int.bitWidth - min(count, maximumCode).leadingZeroBitCount))
      phrases.reserveCapacity(min(count, maximumCode))
    }

    /// Skips the longest phrase at a position, and returns its code. With the next byte, it becomes a new phrase.
    mutating func takeLongest(of bytes: [UInt8], at position: inout Int) -> Int {
      var code = UInt16(bytes[position])
      position += 1
      while position < bytes.count {
        let byte: UInt8 = bytes[position]
        let bucket: Int = (Int(code) &* 37 &+ Int(byte) &* 1021) & (buckets.count - 1)
        var match: UInt16 = buckets[bucket]
        while match != 0, case let phrase = phrases[Int(match) - end - 1],
          (phrase.prefix, phrase.lastByte) != (code, byte)
        {
          match = phrase.next
        }
        guard match != 0 else {
          phrases.append(Phrase(prefix: code, lastByte: byte, next: buckets[bucket]))
          buckets[bucket] = UInt16(end + phrases.count)
          break
        }
        code = match
        position += 1
      }
      return Int(code)
    }
  }
}
