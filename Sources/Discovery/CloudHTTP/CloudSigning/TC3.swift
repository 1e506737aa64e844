package import FoundationEssentials
internal import JoinCryptography
internal import JoinPrimitives

/// Signs requests to Tencent Cloud with TC3-HMAC-SHA256.
///
/// Source: https://www.tencentcloud.com/document/product/215/38340
package struct TC3: Sendable {
  private let key: AccessKey
  private let service: String
  private let apiVersion: String

  /// Creates a signer for a version of a service's API, for example `cvm` and `2017-03-12`.
  package init(key: AccessKey, service: String, apiVersion: String) {
    self.key = key
    self.service = service
    self.apiVersion = apiVersion
  }

  /// Signs a POST request with a JSON body.
  ///
  /// The service accepts the request only within five minutes of `date`, so sign each attempt separately.
  package func sign(url: String, action: String, region: String, body: [UInt8], date: Date) -> SignedRequest {
    let contentType = "application/json; charset=utf-8"
    let timestamp = "\(Int(date.timeIntervalSince1970))"
    let request = CanonicalRequest(
      method: "POST", url: url, headers: [("content-type", contentType), ("x-tc-action", action.lowercased())],
      bodyHash: Hex.encode(Digest.sha256(body)), encodesPathTwice: false)
    var headers = [
      (name: "Content-Type", value: contentType), ("X-TC-Action", action), ("X-TC-Region", region),
      ("X-TC-Timestamp", timestamp), ("X-TC-Version", apiVersion),
    ]
    if let token = key.sessionToken { headers.append(("X-TC-Token", token.reveal())) }
    let scope = [date.utcText(format: "%F"), service, "tc3_request"]
    return request.signed(by: key, algorithm: "TC3-HMAC-SHA256", scope: ("TC3", timestamp, scope), headers: headers)
  }
}
