import FoundationEssentials
package import JoinDiscovery

/// Decodes JSON, with errors for the operator.
package enum CloudJSON {
  /// Decodes a response. Errors name the key that is missing or invalid. The decoded type may throw a
  /// `DiscoveryError` itself, if the response reports an error. Its rows get `rowFilter` from their decoder.
  package static func decode<Value: Decodable>(
    _ type: Value.Type, from bytes: [UInt8], provider: String, rowFilter: MachineFilter? = nil
  ) throws(DiscoveryError) -> Value {
    let decoder = JSONDecoder()
    if let key = CodingUserInfoKey.rowFilter { decoder.userInfo[key] = rowFilter }
    do {
      return try JSONLimits.withData(of: bytes) { try decoder.decode(type, from: $0) }
    } catch let error as DiscoveryError {
      throw error
    } catch let error as JSONLimitError {
      throw DiscoveryError(
        .badResponse, in: provider, "the response \(error)", remedy: "check the endpoint, or narrow the query")
    } catch is CancellationError {
      throw DiscoveryError(HTTPTransportError(.cancelled, "decoding the response was cancelled"), in: provider)
    } catch {
      throw DiscoveryError(unexpectedResponse: "\(message(for: error, in: bytes))\(excerpt(of: bytes))", in: provider)
    }
  }

  /// Returns the key that is missing or invalid, in words; nil if the error is not about a single value. `depth` is the
  /// number of keys to omit at the start of its path.
  static func mistake(for error: any Error, depth: Int = 0) -> String? {
    func keys(_ context: DecodingError.Context) -> [any CodingKey] { Array(context.codingPath.dropFirst(depth)) }
    switch error as? DecodingError {
    case .keyNotFound(let key, let context):
      return "the response has no '\(path(keys(context) + [key]))'"
    case .valueNotFound(_, let context):
      return "\(valueName(keys(context))) has no value"
    case .typeMismatch(let type, let context):
      return "\(valueName(keys(context))) is not \(noun(for: type))"
    case .dataCorrupted(let context) where !keys(context).isEmpty:
      return "\(valueName(keys(context))) is invalid"
    default: return nil
    }
  }

  private static func message(for error: any Error, in bytes: [UInt8]) -> String {
    if let mistake = mistake(for: error) { return mistake }
    return switch firstVisibleCharacter(of: bytes) {
    case nil: "the response is empty instead of JSON"
    case UInt8(ascii: "<"): "the response is a web page or XML instead of JSON"
    default: "the response is not valid JSON"
    }
  }

  /// Returns `; it begins with: …`, or an empty string if the response looks like a JSON object or array, because that
  /// may contain a token.
  private static func excerpt(of bytes: [UInt8]) -> String {
    if let first = firstVisibleCharacter(of: bytes), "{[".utf8.contains(first) { return "" }
    let excerpt = UntrustedText.excerpt(bytes, limit: 80)
    return excerpt.isEmpty ? "" : "; it begins with: \(excerpt)"
  }

  private static func firstVisibleCharacter(of bytes: [UInt8]) -> UInt8? { bytes.first { $0 > UInt8(ascii: " ") } }

  /// Returns the name of a value in messages, for example `'networks[1].ip' in the response`.
  private static func valueName(_ keys: [any CodingKey]) -> String {
    keys.isEmpty ? "the response" : "'\(path(keys))' in the response"
  }

  /// Returns a path such as `networks[1].ip`.
  private static func path(_ keys: [any CodingKey]) -> String {
    var path = ""
    for key in keys {
      if let index = key.intValue {
        path += "[\(index)]"
      } else {
        // The keys of labels and tags come from the response.
        path += (path.isEmpty ? "" : ".") + UntrustedText.excerpt(key.stringValue, limit: 60)
      }
    }
    return path
  }

  /// Returns the JSON type that a Swift type is decoded from, with its article: `a string`.
  private static func noun(for type: any Any.Type) -> String {
    if type == String.self { return "a string" }
    if type == Bool.self { return "true or false" }
    if type is any BinaryInteger.Type || type is any BinaryFloatingPoint.Type { return "a number" }
    return type is any DecodableArray.Type ? "a list" : "an object"
  }
}

/// A protocol that only arrays conform to. It recognizes them whatever the type of their elements.
private protocol DecodableArray {}
extension Array: DecodableArray {}
