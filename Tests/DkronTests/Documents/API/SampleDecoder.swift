/// Creates values of a `Decodable` type without any input, so that their JSON shows all fields of the type.
///
/// Each array has one element, and each dictionary has the key `NAME`.
struct SampleDecoder: Decoder, SingleValueDecodingContainer {
  /// Valid values for the fields that are enumerations.
  private static let words: [String: String] = [
    "action": "list", "kind": "alone", "phase": "joined", "severity": "note",
  ]
  /// The keys of the dictionaries that always have the same ones.
  private static let dictionaryKeys: [String: [String]] = ["joined": ["address", "name"]]
  /// The maximum number of objects around a field.
  private static let maximumDepth: Int = 5

  var codingPath: [any CodingKey] = []
  var userInfo: [CodingUserInfoKey: Any] { [:] }
  /// The optional fields at this depth are nil. The fields of the outermost object have the depth 0.
  let nilDepth: Int

  /// Returns values in which each field is present at least once, and each optional field is also missing once.
  static func samples<Value: Decodable>(of type: Value.Type) throws -> [Value] {
    try (0...maximumDepth).map { try Value(from: SampleDecoder(nilDepth: $0)) }
  }

  func container<Key>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(Object(decoder: self))
  }

  func unkeyedContainer() -> any UnkeyedDecodingContainer { List(decoder: self) }
  func singleValueContainer() -> any SingleValueDecodingContainer { self }

  func decodeNil() -> Bool { false }

  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    let scalars: [Any] = [Self.words[fieldName] ?? "text", 1, 1.5, true]
    return try scalars.first { Swift.type(of: $0) == type } as? Value ?? Value(from: self)
  }

  private var fieldName: String { codingPath.last?.stringValue ?? "" }

  private func decoder(for key: any CodingKey) -> SampleDecoder {
    SampleDecoder(codingPath: codingPath + [key], nilDepth: nilDepth)
  }

  private struct Object<Key: CodingKey>: KeyedDecodingContainerProtocol {
    let decoder: SampleDecoder

    var codingPath: [any CodingKey] { decoder.codingPath }
    var allKeys: [Key] { (dictionaryKeys[decoder.fieldName] ?? ["NAME"]).compactMap(Key.init(stringValue:)) }

    func contains(_ key: Key) -> Bool { true }
    func decodeNil(forKey key: Key) -> Bool { codingPath.count == decoder.nilDepth }
    func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
      try decoder.decoder(for: key).decode(type)
    }

    func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key) -> KeyedDecodingContainer<Nested> {
      decoder.decoder(for: key).container(keyedBy: type)
    }

    func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedDecodingContainer {
      List(decoder: decoder.decoder(for: key))
    }

    func superDecoder() -> any Decoder { decoder }
    func superDecoder(forKey key: Key) -> any Decoder { decoder.decoder(for: key) }
  }

  private struct List: UnkeyedDecodingContainer {
    let decoder: SampleDecoder
    let count: Int? = 1
    var currentIndex: Int = 0

    var codingPath: [any CodingKey] { decoder.codingPath }
    var isAtEnd: Bool { currentIndex == count }

    mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try next().decode(type) }
    mutating func nestedContainer<Key>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
      next().container(keyedBy: type)
    }

    mutating func nestedUnkeyedContainer() -> any UnkeyedDecodingContainer { List(decoder: next()) }
    mutating func superDecoder() -> any Decoder { next() }
    func decodeNil() -> Bool { false }

    private mutating func next() -> SampleDecoder {
      currentIndex += 1
      return decoder
    }
  }
}
