import FoundationEssentials
public import JoinDiscovery
package import JoinPrimitives

extension ErrorResponse {
  /// Longer waits are shortened to this one.
  private static let maximumRetryAfter = Duration.seconds(3600)

  /// The `Retry-After` header (RFC 9110, section 10.2.3), at most one hour; nil if it is missing or invalid. A date is
  /// compared with the `Date` header, because this machine's clock may be wrong.
  public var retryAfter: Duration? {
    guard let text = header("Retry-After")?.trimming(while: \.isWhitespace), !text.isEmpty else { return nil }
    let limit = Self.maximumRetryAfter
    if text.allSatisfy({ $0.isASCII && $0.isNumber }) {
      // A number that Int64 cannot represent is longer than the limit, too.
      return Int64(text).map { min(.seconds($0), limit) } ?? limit
    }
    guard let date = HTTPDate.parse(text) else { return nil }
    let now = header("Date").flatMap(HTTPDate.parse) ?? receivedAt
    return min(max(.seconds(date.timeIntervalSince(now)), .zero), limit)
  }

  /// Returns the time until the date in a header, at most one hour; nil if the date is missing or has passed. Some
  /// services send such a date, in seconds since 1970, instead of `Retry-After`. It is compared with the `Date` header,
  /// because this machine's clock may be wrong.
  package func delay(untilUnixTimeIn name: String) -> Duration? {
    guard let date = header(name).flatMap(Double.init), date.isFinite else { return nil }
    let now = header("Date").flatMap(HTTPDate.parse) ?? receivedAt
    let seconds = date - now.timeIntervalSince1970
    return seconds > 0 ? .seconds(min(seconds, Self.maximumRetryAfter / .seconds(1))) : nil
  }

  /// How far the service's clock is ahead of this machine's, in seconds; nil if the response has no date.
  package var clockSkew: Double? {
    header("Date").flatMap(HTTPDate.parse).map { $0.timeIntervalSince(receivedAt) }
  }

  /// The error message in a JSON body, or else the start of the body, in one line; nil if the body is empty.
  public var excerpt: String? {
    let text = jsonMessage.map { UntrustedText.excerpt($0) } ?? UntrustedText.excerpt(body)
    return text.isEmpty ? nil : text
  }

  /// The error codes and messages in a JSON body, for example `unauthorized: unknown token`; nil if it has none under
  /// the usual keys.
  private var jsonMessage: String? {
    let texts = document.errorTexts
    return texts.isEmpty ? nil : texts.joined(separator: ": ")
  }

  /// The body as JSON; null if it is something else.
  package var document: JSONValue { (try? JSONValue(body)) ?? .null }

  /// Decodes the body as JSON; nil if that fails, for example because the response is from a proxy.
  public func json<Body: Decodable>(_ type: Body.Type) -> Body? {
    try? CloudJSON.decode(type, from: body, provider: "")
  }
}

extension JSONValue {
  /// The strings under the usual keys for errors, in this value and in all values inside it.
  fileprivate var errorTexts: [String] {
    switch self {
    case .null, .string, .literal: return []
    case .array(let elements): return elements.flatMap(\.errorTexts)
    case .object(let fields):
      let texts = ["code", "error", "reason", "message"].compactMap { string($0) }
      return texts + fields.flatMap(\.value.errorTexts)
    }
  }
}
