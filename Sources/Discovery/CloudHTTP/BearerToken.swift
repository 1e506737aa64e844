package import FoundationEssentials
package import JoinDiscovery
package import JoinPrimitives

/// An OAuth 2 access token with its expiry date.
package struct BearerToken: Sendable, Hashable {
  /// The token.
  package let secret: Secret
  /// When the token expires.
  package let expires: Date

  /// Creates a token.
  package init(secret: Secret, expires: Date) {
    self.secret = secret
    self.expires = expires
  }

  /// The assumed lifetime of a token in seconds, if the response does not contain it.
  static let defaultLifetime = 300.0
  /// The maximum lifetime in seconds. A token that claims to be valid for longer is renewed after this time.
  static let maximumLifetime = 86_400.0
}

extension BearerToken {
  /// Decodes a JSON object with `access_token`, and `expires_in` or `expires_on`. Errors name `source`,
  /// but do not show the response, which may contain a token.
  package init(
    json: [UInt8], from source: String, at now: Date, provider: String
  ) throws(DiscoveryError) {
    let response = (try? JSONValue(json)) ?? .null
    let lifetime = Self.lifetime(in: response, at: now) ?? Self.defaultLifetime
    guard let token = response.string("access_token"), !token.isEmpty, lifetime > 0 else {
      throw DiscoveryError(unexpectedResponse: "the response of \(source) contains no valid access token", in: provider)
    }
    self.init(secret: Secret(token), expires: now.addingTimeInterval(min(lifetime, Self.maximumLifetime)))
  }
}

extension CloudClient {
  /// Requests an access token, with retries.
  package func bearerToken(
    _ request: () async throws(DiscoveryError) -> CloudRequest,
    classify: (ErrorResponse) -> ErrorClassification? = { _ in nil }
  ) async throws(DiscoveryError) -> BearerToken {
    try await perform(request, classify: classify) { response in
      let bytes = try await response.body.collect(limit: Self.textLimit)
      return try BearerToken(json: bytes, from: "the token endpoint", at: context.wallClock.now, provider: provider)
    }
  }
}

extension BearerToken {
  /// Returns the remaining lifetime in seconds; nil if the response does not contain it. Some services write numbers as
  /// strings, and some write `expires_on` as a date.
  private static func lifetime(in response: JSONValue, at now: Date) -> Double? {
    let end = response["expires_on"]?.text.flatMap { Double($0) ?? secondsSince1970($0) }
    let lifetime = response["expires_in"]?.text.flatMap { Double($0) } ?? end.map { $0 - now.timeIntervalSince1970 }
    return lifetime.flatMap { $0.isFinite ? $0 : nil }
  }

  /// Converts a date in UTC to seconds since 1970. Managed identities of Azure write `1/16/2031 5:24:12 AM +00:00` on
  /// Windows, `01/16/2031 05:24:12 +00:00` on Linux, and `2031-01-16 05:24:12Z` in Azure Automation.
  private static func secondsSince1970(_ text: String) -> Double? {
    let numbers = text.split { !$0.isNumber }.compactMap { Int($0) }
    guard numbers.count >= 6 else { return nil }
    let isYearFirst = numbers[0] > 31
    let (year, month, day) =
      isYearFirst ? (numbers[0], numbers[1], numbers[2]) : (numbers[2], numbers[0], numbers[1])
    guard (1...12).contains(month) else { return nil }
    var hour = numbers[3]
    if text.contains("AM") { hour %= 12 }
    if text.contains("PM") { hour = hour % 12 + 12 }
    let date = DateComponents(year: year, month: month, day: day, hour: hour, minute: numbers[4], second: numbers[5])
    return HTTPDate.calendar.date(from: date)?.timeIntervalSince1970
  }
}
