/// Reads consecutive objects from an array of bytes.
package struct MessagePackReader: Sendable {
  private let bytes: [UInt8]
  private let limits: MessagePackLimits
  /// The start of the next object.
  package private(set) var offset: Int

  /// Creates a reader that starts at `offset`.
  package init(_ bytes: [UInt8], offset: Int = 0, limits: MessagePackLimits = MessagePackLimits()) {
    self.bytes = bytes
    self.limits = limits
    self.offset = offset
  }

  /// Returns the next object. Throws `truncated` if it is incomplete.
  package mutating func read() throws(MessagePackError) -> MessagePackValue {
    var scanner = MessagePackScanner(limits: limits)
    guard try scanner.length(in: bytes, from: offset) != nil else { throw .truncated }
    return try readChecked()
  }

  /// Reads an object that the scanner has checked.
  fileprivate mutating func readChecked() throws(MessagePackError) -> MessagePackValue {
    guard let header = try MessagePackHeader.read(bytes, at: offset) else { throw .truncated }
    let start = offset + header.length
    offset = start + header.payloadLength
    switch header.kind {
    case .null: return .null
    case .bool(let value): return .bool(value)
    case .unsigned: return .unsigned(header.inlineValue.map(UInt64.init) ?? number(at: start, width: header.count))
    case .signed: return .integer(header.inlineValue ?? signed(at: start, width: header.count))
    case .float: return .double(Double(Float(bitPattern: UInt32(number(at: start, width: 4)))))
    case .double: return .double(Double(bitPattern: number(at: start, width: 8)))
    case .raw: return .raw(Array(bytes[start..<offset]))
    case .binary: return .binary(Array(bytes[start..<offset]))
    case .array:
      var elements: [MessagePackValue] = []
      elements.reserveCapacity(header.count)
      for _ in 0..<header.count { elements.append(try readChecked()) }
      return .array(elements)
    case .map:
      var pairs: [MessagePackValue.Pair] = []
      pairs.reserveCapacity(header.count)
      for _ in 0..<header.count { pairs.append(.init(key: try readChecked(), value: try readChecked())) }
      return .map(pairs)
    }
  }

  /// The same, but a map becomes the array of its values for these keys.
  fileprivate mutating func readChecked(keys: [[UInt8]]) throws(MessagePackError) -> MessagePackValue {
    guard let header = try MessagePackHeader.read(bytes, at: offset), case .map = header.kind else {
      return try readChecked()
    }
    offset += header.length
    var values = [MessagePackValue](repeating: .null, count: keys.count)
    for _ in 0..<header.count {
      let index: Int? = try readKey(among: keys)
      let value: MessagePackValue = try readChecked()
      if let index { values[index] = value }
    }
    return .array(values)
  }

  /// Returns the index of the next object among some strings.
  private mutating func readKey(among keys: [[UInt8]]) throws(MessagePackError) -> Int? {
    guard let header = try MessagePackHeader.read(bytes, at: offset) else { throw .truncated }
    switch header.kind {
    case .raw, .binary:
      let start: Int = offset + header.length
      offset = start + header.count
      return keys.firstIndex { key in
        key.count == header.count && key.indices.allSatisfy { key[$0] == bytes[start + $0] }
      }
    default:
      _ = try readChecked()
      return nil
    }
  }

  private func number(at start: Int, width: Int) -> UInt64 {
    MessagePackHeader.bigEndian(bytes, at: start, width: width)
  }

  private func signed(at start: Int, width: Int) -> Int64 {
    let unused = 64 - width * 8
    return Int64(bitPattern: number(at: start, width: width) << unused) >> unused
  }
}

/// Reads objects from bytes that arrive in pieces.
package struct MessagePackStream: Sendable {
  private let limits: MessagePackLimits
  private var buffer: [UInt8] = []
  private var start = 0
  private var scanner: MessagePackScanner
  private var failure: MessagePackError?

  package init(limits: MessagePackLimits = MessagePackLimits()) {
    self.limits = limits
    scanner = MessagePackScanner(limits: limits)
  }

  package mutating func append(_ bytes: some Sequence<UInt8>) {
    // Removing bytes moves the rest of the buffer, so this is not done after each object.
    if start > 0, start == buffer.count || start >= 64 << 10 {
      buffer.removeFirst(start)
      start = 0
    }
    buffer.append(contentsOf: bytes)
  }

  /// Returns the next object; nil if it is incomplete. After an error, all later calls throw the same error.
  ///
  /// With `keys`, a map becomes the array of its values for them, with `null` for a missing one. For a long list of
  /// records, that saves half of the allocations.
  package mutating func next(keys: [[UInt8]]? = nil) throws(MessagePackError) -> MessagePackValue? {
    if let failure { throw failure }
    do throws(MessagePackError) {
      return try readNext(keys: keys)
    } catch {
      failure = error
      throw error
    }
  }

  private mutating func readNext(keys: [[UInt8]]?) throws(MessagePackError) -> MessagePackValue? {
    guard let length = try scanner.length(in: buffer, from: start) else { return nil }
    scanner = MessagePackScanner(limits: limits)
    var reader = MessagePackReader(buffer, offset: start)
    let value = if let keys { try reader.readChecked(keys: keys) } else { try reader.readChecked() }
    start += length
    return value
  }

  /// Returns bytes between two objects, without decoding them; nil if fewer than `count` have arrived.
  package mutating func take(_ count: Int) -> [UInt8]? {
    guard buffer.count - start >= count else { return nil }
    defer { start += count }
    return Array(buffer[start..<start + count])
  }
}

/// Finds the end of an object in bytes that arrive in pieces, and checks the limits.
///
/// It does not start again with each piece, and creates no values.
struct MessagePackScanner: Sendable {
  private let limits: MessagePackLimits
  private var offset = 0
  private var values = 0
  /// The number of values that are still missing at each level of nesting.
  private var missing: [Int] = [1]

  init(limits: MessagePackLimits) { self.limits = limits }

  /// Returns the length of the object at `start`; nil if it is incomplete. In that case, call it again with the same
  /// `start` and more bytes.
  mutating func length(in bytes: [UInt8], from start: Int) throws(MessagePackError) -> Int? {
    while let level = missing.indices.last {
      guard missing[level] > 0 else {
        missing.removeLast()
        continue
      }
      guard let header = try MessagePackHeader.read(bytes, at: start + offset) else {
        if bytes.count - start > limits.bytes { throw .tooLong(limit: limits.bytes) }
        return nil
      }
      let next = offset + header.length + header.payloadLength
      if next > limits.bytes { throw .tooLong(limit: limits.bytes) }
      if values + 1 + header.childCount > limits.values { throw .tooManyValues(limit: limits.values) }
      if start + next > bytes.count { return nil }
      offset = next
      values += 1
      missing[level] -= 1
      switch header.kind {
      case .array, .map:
        if missing.count > limits.depth { throw .tooDeep(limit: limits.depth) }
        missing.append(header.childCount)
      default: break
      }
    }
    return offset
  }
}
