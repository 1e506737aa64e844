import CloudHTTP

// These methods read a row and its nested objects with one type of keys. `JSONDecoder` then looks up no conformance for
// each nested value, as it does for a `Decodable` type. A field that is missing or null gives nil or an empty list.
extension KeyedDecodingContainer {
  func string(_ key: Key) throws -> String? {
    try decodeIfPresent(String.self, forKey: key)
  }

  func strings(_ key: Key) throws -> [String] {
    try list(key) { try $0.decode(String.self) }
  }

  func object(_ key: Key) throws -> Self? {
    try hasValue(key) ? nestedContainer(keyedBy: Key.self, forKey: key) : nil
  }

  func objects(_ key: Key) throws -> [Self] {
    try list(key) { try $0.nestedContainer(keyedBy: Key.self) }
  }

  func rowTags(_ key: Key) throws -> RowTags? {
    try hasValue(key) ? RowTags(from: superDecoder(forKey: key)) : nil
  }

  func list(_ key: Key) throws -> (any UnkeyedDecodingContainer)? {
    try hasValue(key) ? nestedUnkeyedContainer(forKey: key) : nil
  }

  private func list<Element>(
    _ key: Key, next: (inout any UnkeyedDecodingContainer) throws -> Element
  ) throws -> [Element] {
    guard var list = try list(key) else { return [] }
    var elements: [Element] = []
    while !list.isAtEnd { elements.append(try next(&list)) }
    return elements
  }

  private func hasValue(_ key: Key) throws -> Bool {
    try contains(key) && !decodeNil(forKey: key)
  }
}
