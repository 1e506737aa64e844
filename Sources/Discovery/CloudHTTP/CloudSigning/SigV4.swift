package import FoundationEssentials
internal import JoinCryptography
internal import JoinPrimitives

/// Signs requests to AWS with Signature Version 4.
///
/// Source: https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
package struct SigV4: Sendable {
  private let key: AccessKey
  private let region: String
  private let service: String

  /// Creates a signer for one service in one region.
  package init(key: AccessKey, region: String, service: String) {
    self.key = key
    self.region = region
    self.service = service
  }

  /// Signs a request. The result contains `headers` and the headers that the signature needs.
  ///
  /// The service accepts the request only within about five minutes of `date`, so sign each attempt separately.
  package func sign(
    method: String, url: String, headers: [(name: String, value: String)] = [], body: [UInt8], date: Date
  ) -> SignedRequest {
    let timestamp = date.utcText(format: "%Y%m%dT%H%M%SZ")
    var headers = headers + [(name: "X-Amz-Date", value: timestamp)]
    if let token = key.sessionToken { headers.append((name: "X-Amz-Security-Token", value: token.reveal())) }

    let request = CanonicalRequest(
      method: method, url: url, headers: headers, bodyHash: Hex.encode(Digest.sha256(body)), encodesPathTwice: true)
    let scope = [String(timestamp.prefix(8)), region, service, "aws4_request"]
    return request.signed(by: key, algorithm: "AWS4-HMAC-SHA256", scope: ("AWS4", timestamp, scope), headers: headers)
  }
}
