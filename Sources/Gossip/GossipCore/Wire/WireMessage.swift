internal import JoinPrimitives

/// A message that consists of one MessagePack object, usually after a type byte.
protocol WireMessage {
  /// The names of the fields in the order of the Go struct, to read an object that is encoded as an array.
  static var arrayOrder: [String] { get }
  init(_ fields: WireFields) throws(WireError)
  /// The object. Its keys are in alphabetical order, as in Go.
  var body: MessagePackValue { get }
}

extension WireMessage {
  /// Reads the object after the type byte.
  init(wire bytes: [UInt8], limits: MessagePackLimits = WireLimits.body) throws(WireError) {
    try self.init(MessagePackValue(afterFirstByteOf: bytes, limits: limits))
  }

  init(_ value: MessagePackValue) throws(WireError) {
    try self.init(WireFields(value, arrayOrder: Self.arrayOrder))
  }

  /// Returns the type byte and the object.
  func encoded(_ type: UInt8) -> [UInt8] {
    var bytes = [type]
    body.encode(into: &bytes)
    return bytes
  }
}

extension MessagePackValue {
  /// Reads the object that starts at the second byte. Bytes after it are ignored, as in Go.
  init(afterFirstByteOf bytes: [UInt8], limits: MessagePackLimits = WireLimits.body) throws(WireError) {
    do throws(MessagePackError) {
      var reader = MessagePackReader(bytes, offset: 1, limits: limits)
      self = try reader.read()
    } catch {
      throw .messagePack(error)
    }
  }

  /// A byte array, or `.null` if it is empty, like a nil slice in Go.
  static func bytesOrNull(_ bytes: [UInt8]) -> MessagePackValue { bytes.isEmpty ? .null : .raw(bytes) }

  /// A map of strings, sorted by key.
  static func strings(_ strings: [String: String]) -> MessagePackValue {
    .map(strings.sorted { $0.key < $1.key }.map { Pair(key: .string($0.key), value: .string($0.value)) })
  }
}

/// The fields of a message: a map, or an array in the order of the Go struct, which Go accepts too.
///
/// A missing or null field is empty or zero. An unknown field is ignored. A number that does not fit is an error.
struct WireFields {
  private let value: MessagePackValue
  private let arrayOrder: [String]

  init(_ value: MessagePackValue, arrayOrder: [String]) throws(WireError) {
    switch value {
    case .map, .array, .null: break
    default: throw .badField("body")
    }
    self.value = value
    self.arrayOrder = arrayOrder
  }

  subscript(_ name: String) -> MessagePackValue? {
    guard case .array(let elements) = value else { return value[name] }
    guard let index = arrayOrder.firstIndex(of: name), index < elements.count else { return nil }
    return elements[index]
  }

  func string(_ name: String, limit: Int = WireLimits.name) throws(WireError) -> String {
    guard let field = self[name] else { return "" }
    guard let size = field.bytes?.count, size <= limit, let string = field.string else { throw .badField(name) }
    return string
  }

  /// The bytes of a field, which may also be an array of numbers.
  func bytes(_ name: String) throws(WireError) -> [UInt8] {
    guard let field = self[name] else { return [] }
    if let bytes = field.bytes { return bytes }
    guard let numbers = field.array else { throw .badField(name) }
    let bytes = numbers.compactMap { $0.integer(UInt8.self) }
    guard bytes.count == numbers.count else { throw .badField(name) }
    return bytes
  }

  func number<Number: FixedWidthInteger>(_ name: String, _ type: Number.Type = Number.self) throws(WireError) -> Number
  {
    switch self[name] {
    case nil, .null: return 0
    // Within this module, the compiler specializes the conversion.
    case .unsigned(let value) where value <= UInt64(clamping: Number.max): return Number(value)
    case let field?:
      guard let number = field.integer(Number.self) else { throw .badField(name) }
      return number
    }
  }

  func bool(_ name: String) throws(WireError) -> Bool {
    switch self[name] {
    case nil, .null: return false
    case .bool(let value): return value
    default: throw .badField(name)
    }
  }

  func list(_ name: String) throws(WireError) -> [MessagePackValue] {
    guard let field = self[name] else { return [] }
    guard let list = field.array else { throw .badField(name) }
    return list
  }

  /// The address in two fields. Throws if it is missing.
  func address(_ name: String, port: String) throws(WireError) -> PeerAddress {
    guard let address = PeerAddress(bytes: try bytes(name), port: try number(port)) else { throw .badField(name) }
    return address
  }

  /// The address in two fields; nil if one of them is missing.
  func optionalAddress(_ name: String, port: String) throws(WireError) -> PeerAddress? {
    let (bytes, number) = (try bytes(name), try number(port, UInt16.self))
    return bytes.isEmpty || number == 0 ? nil : try address(name, port: port)
  }
}
