package import FoundationEssentials
internal import JoinCryptography
internal import JoinPrimitives

/// Signs requests to Alibaba Cloud with ACS3-HMAC-SHA256.
///
/// Source: https://www.alibabacloud.com/help/en/sdk/product-overview/v3-request-structure-and-signature
package struct ACS3: Sendable {
  private let key: AccessKey
  private let apiVersion: String

  /// Creates a signer for a version of a service's API, for example `2014-05-26`.
  package init(key: AccessKey, apiVersion: String) {
    self.key = key
    self.apiVersion = apiVersion
  }

  /// Signs a request whose parameters are in the query of the URL.
  ///
  /// The service accepts the request only within about 15 minutes of `date`, and only once. Every attempt
  /// needs a new `nonce`.
  package func sign(
    method: String, url: String, action: String, body: [UInt8] = [], date: Date, nonce: String
  ) -> SignedRequest {
    let bodyHash = Hex.encode(Digest.sha256(body))
    var headers: [(name: String, value: String)] = [
      ("x-acs-action", action), ("x-acs-content-sha256", bodyHash), ("x-acs-date", date.utcText(format: "%FT%TZ")),
      ("x-acs-signature-nonce", nonce), ("x-acs-version", apiVersion),
    ]
    if let token = key.sessionToken { headers.append(("x-acs-security-token", token.reveal())) }

    let request = CanonicalRequest(
      method: method, url: url, headers: headers, bodyHash: bodyHash, encodesPathTwice: false)
    return request.signed(by: key, algorithm: "ACS3-HMAC-SHA256", headers: headers)
  }
}
