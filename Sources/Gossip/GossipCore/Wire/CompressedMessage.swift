internal import MessagePack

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

  /// The bytes of a code: those of an earlier code, and one more.
  private struct Entry {
    let prefix: Int
    let suffix: UInt8
    let length: Int
  }

  /// Decompresses bytes. Throws if the result has more than `limit` bytes.
  static func decode(_ bytes: some Collection<UInt8>, limit: Int) throws(WireError) -> [UInt8] {
    var output: [UInt8] = []
    // Starts empty, since most packets need only a few entries.
    var table: [Entry] = []
    var width = 9
    /// Nil at the start, after a clear code, and while the table is full. No entry is added then.
    var previous: Int?
    var bits = 0
    var bitCount = 0

    func entry(_ code: Int) -> Entry { table[code - end - 1] }
    func first(of code: Int) -> UInt8 {
      var code = code
      while code > end { code = entry(code).prefix }
      return UInt8(truncatingIfNeeded: code)
    }
    func length(of code: Int) -> Int { code < clear ? 1 : entry(code).length }

    for byte in bytes {
      bits |= Int(byte) << bitCount
      bitCount += 8
      guard bitCount >= width else { continue }
      let code = bits & (1 << width - 1)
      bits >>= width
      bitCount -= width
      if code == end { return output }
      if code == clear {
        width = 9
        previous = nil
        table.removeAll(keepingCapacity: true)
        continue
      }
      // A code can also refer to the entry that it adds.
      let newCode = end + 1 + table.count
      guard code < newCode || code == newCode && previous != nil else { throw .badCompression }
      if let previous {
        let suffix = first(of: code == newCode ? previous : code)
        table.append(Entry(prefix: previous, suffix: suffix, length: length(of: previous) + 1))
      }
      let length = length(of: code)
      guard output.count + length <= limit else { throw .tooLong(limit: limit) }
      var rest = code
      var index = output.count + length
      output.append(contentsOf: repeatElement(0, count: length))
      while rest > end {
        index -= 1
        output[index] = entry(rest).suffix
        rest = entry(rest).prefix
      }
      output[index - 1] = UInt8(truncatingIfNeeded: rest)
      previous = code
      if end + 1 + table.count == 1 << width {
        if width < maximumWidth { width += 1 } else { previous = nil }
      }
    }
    throw .truncated
  }

  /// Compresses bytes. Go's encoder returns the same bytes.
  static func encode(_ bytes: [UInt8]) -> [UInt8] {
    var writer = CodeWriter()
    writer.write(clear)
    guard let start = bytes.first else {
      writer.write(end)
      return writer.finish()
    }
    var table: CodeTable = CodeTable(forInputOf: bytes.count)
    var code = Int(start)
    for byte in bytes.dropFirst() {
      let key = code << 8 | Int(byte)
      if let longer = table[key] {
        code = longer
        continue
      }
      writer.write(code)
      code = Int(byte)
      if let newCode = writer.addCode() { table.insert(newCode, for: key) } else { table.removeAll() }
    }
    writer.write(code)
    // The decoder adds a code here, too, which can change the width of the end code.
    _ = writer.addCode()
    writer.write(end)
    return writer.finish()
  }

  /// A hash table of codes, with keys of 20 bits. With a `Dictionary`, hashing would take most of the time.
  private struct CodeTable {
    /// Each is a key and its code, or 0. At least half of them are free.
    private var slots: [UInt32]

    init(forInputOf count: Int) {
      slots = Array(repeating: 0, count: 2 << (Int.bitWidth - min(count, maximumCode).leadingZeroBitCount))
    }

    subscript(key: Int) -> Int? {
      let slot: Int = Int(slots[index(of: key)])
      return slot == 0 ? nil : slot & maximumCode
    }

    mutating func insert(_ code: Int, for key: Int) { slots[index(of: key)] = UInt32(key << maximumWidth | code) }

    mutating func removeAll() { slots = Array(repeating: 0, count: slots.count) }

    /// Returns the slot that has the key, or the free one for it.
    private func index(of key: Int) -> Int {
      let mask: Int = slots.count - 1
      var index: Int = (key &* 0x9E37_79B1) >> 16 & mask
      while slots[index] != 0, Int(slots[index]) >> maximumWidth != key { index = (index + 1) & mask }
      return index
    }
  }

  /// Writes codes of the current width.
  private struct CodeWriter {
    private var output: [UInt8] = []
    private var bits = 0
    private var bitCount = 0
    private var width = 9
    private var highestCode = LZW.end

    mutating func write(_ code: Int) {
      bits |= code << bitCount
      bitCount += width
      while bitCount >= 8 {
        output.append(UInt8(truncatingIfNeeded: bits))
        bits >>= 8
        bitCount -= 8
      }
    }

    /// Returns a new code, and widens the codes if needed. If the table is full, writes a clear code and returns nil.
    mutating func addCode() -> Int? {
      highestCode += 1
      if highestCode == 1 << width { width += 1 }
      guard highestCode == maximumCode else { return highestCode }
      write(LZW.clear)
      width = 9
      highestCode = LZW.end
      return nil
    }

    mutating func finish() -> [UInt8] {
      if bitCount > 0 { output.append(UInt8(truncatingIfNeeded: bits)) }
      return output
    }
  }
}
