public import JoinDiscovery
internal import JoinPrimitives

/// One page of a list that ``CloudClient`` has read.
public struct ListPage<Content: Sendable>: HTTPMessage, Sendable {
  /// The decoded body.
  public let content: Content
  /// The number of the page; the first is 1.
  public let number: Int
  /// The headers of the response.
  public let headers: [(name: String, value: String)]
}

extension CloudClient {
  /// Reads a list of JSON pages with GET requests, one page after the other.
  ///
  /// If a node has joined through the seeds that were reported so far, it may return before the last page.
  ///
  /// - Parameters:
  ///   - type: The type of one page.
  ///   - firstURL: The URL of the first page.
  ///   - headers: Headers for every request, in addition to `Accept` and the credentials.
  ///   - tls: The TLS settings, for example the root certificate of a private service.
  ///   - authorization: The credentials of every request; nil for none.
  ///   - classify: Explains an error response. If it returns nil, the status code decides.
  ///   - read: Handles one page. It returns the URL of the next page, or nil after the last one.
  /// - Throws: ``DiscoveryError`` if a request fails, a page cannot be decoded, or the list repeats a page or has more
  ///   than 1,000 pages. A URL with another scheme, host or port than `firstURL` is also an error, because every
  ///   request contains the credentials.
  public func pages<Content: Decodable & Sendable>(
    of type: Content.Type, from firstURL: String, headers: [(name: String, value: String)] = [],
    tls: TLSOptions = TLSOptions(), authorizedBy authorization: Authorization?,
    classify: (ErrorResponse) -> ErrorClassification? = { _ in nil },
    read: (ListPage<Content>) async throws(DiscoveryError) -> String?
  ) async throws(DiscoveryError) {
    var number = 0
    try await PaginationGuard.forEachPage(from: firstURL, provider: provider) { url throws(DiscoveryError) in
      number += 1
      let request = try CloudRequest(url: url, headers: [("Accept", "application/json")] + headers, tls: tls)
        .authorized(by: authorization, provider: provider)
      return try await read(page(type, number: number, { request }, classify: classify))
    }
  }
}

/// Detects a list that never ends: one that repeats a page, or has too many pages.
///
/// A page token is the value that requests the next page: a token from the service, an offset or a URL.
package struct PaginationGuard: Sendable {
  /// The maximum number of pages of one list.
  static let pageLimit = 1000

  private let provider: String
  /// The hashes of all page tokens, which need less memory than the tokens.
  private var seenHashes: Set<Int> = []

  /// Creates a guard for one list.
  package init(provider: String) {
    self.provider = provider
  }

  /// Returns the token if there is a next page; nil if the token is nil or empty, which means the end of the list.
  /// Throws if the token has been used before, or if the list has more than `pageLimit` pages.
  mutating func advance(to token: String?) throws(DiscoveryError) -> String? {
    guard let token, !token.isEmpty else { return nil }
    guard seenHashes.insert(token.hashValue).inserted else {
      throw error("page \(seenHashes.count + 1) of the list points to a page that was already read")
    }
    guard seenHashes.count < Self.pageLimit else { throw error("the list has more than \(Self.pageLimit) pages") }
    return token
  }

  /// Returns the URL if there is a next page, like `advance(to:)`. Also throws if its scheme, host or port differs from
  /// that of `firstURL`.
  package mutating func advance(toURL url: String?, sameOriginAs firstURL: String) throws(DiscoveryError) -> String? {
    guard let link = try advance(to: url) else { return nil }
    // Some services do not encode spaces and letters such as ó.
    guard let next = URLParts(withAnyTarget: link), let first = URLParts(firstURL) else {
      throw error("the link to the next page is not a complete URL: \(UntrustedText.excerpt(Secret.shownURL(link)))")
    }
    guard next.scheme == first.scheme, next.authority == first.authority else {
      throw error("the link to the next page leads from \(first.origin) to \(UntrustedText.excerpt(next.origin))")
    }
    return next.origin + next.target
  }

  /// Reads a list page by page. `read` receives the token of a page (nil for the first page), and returns the token of
  /// the next page (nil after the last page).
  package static func forEachPage(
    provider: String, read: (String?) async throws(DiscoveryError) -> String?
  ) async throws(DiscoveryError) {
    var pages = PaginationGuard(provider: provider)
    var token: String?
    repeat {
      token = try pages.advance(to: try await read(token))
      if token != nil, await !PageGate.wantsNextPage() { return }
    } while token != nil
  }

  /// Reads a list whose pages link to each other. `read` receives the URL of a page, and returns that of the next one.
  package static func forEachPage(
    from firstURL: String, provider: String, read: (String) async throws(DiscoveryError) -> String?
  ) async throws(DiscoveryError) {
    var pages = PaginationGuard(provider: provider)
    var url = firstURL
    while let next = try pages.advance(toURL: try await read(url), sameOriginAs: firstURL),
      await PageGate.wantsNextPage()
    {
      url = next
    }
  }

  private func error(_ message: String) -> DiscoveryError {
    DiscoveryError(
      .badResponse, in: provider, message,
      remedy: "check the endpoint and any proxy in between, or report it to the operator of the service")
  }
}

/// Counts the rows of a list, to decide whether another page follows. For services that do not return a link or token
/// for the next page.
package struct RowCounter: Sendable {
  /// The number of rows so far.
  package private(set) var count = 0
  private let pageSize: Int

  /// Creates a counter. `pageSize` is the number of rows that each request asks for.
  package init(pageSize: Int) {
    self.pageSize = pageSize
  }

  /// Adds the rows of a page to `count`, and returns whether another page follows. If the service does not return a
  /// `total`, a full page means that another one follows.
  package mutating func hasMore(afterAdding rows: Int, of total: Int?) -> Bool {
    count += rows
    if rows == 0 { return false }
    if let total { return count < total }
    return rows >= pageSize
  }
}
