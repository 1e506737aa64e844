package import FoundationEssentials
internal import JoinCryptography
internal import JoinPrimitives

/// Signs requests to Tencent Cloud with TC3-HMAC-SHA256.
///
/// Source: https://www.tencentcloud.com/document/product/215/38340
package struct TC3: Sendable {
  private static let algorithm = "TC3-HMAC-SHA256"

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
    let day = String(date.formatted(.iso8601).prefix(10))
    let scope = "\(day)/\(service)/tc3_request"
    let requestHash = Hex.encode(Digest.sha256(Array(request.text.utf8)))
    let stringToSign = "\(Self.algorithm)\n\(timestamp)\n\(scope)\n\(requestHash)"
    let signature = Hex.encode(
      MessageAuthentication.hmacSHA256(key: signingKey(day: day), message: Array(stringToSign.utf8)))

    var headers = [
      (name: "Content-Type", value: contentType), ("X-TC-Action", action), ("X-TC-Region", region),
      ("X-TC-Timestamp", timestamp), ("X-TC-Version", apiVersion),
    ]
    if let token = key.sessionToken { headers.append(("X-TC-Token", token.reveal())) }
    let authorization =
      "\(Self.algorithm) Credential=\(key.id)/\(scope), SignedHeaders=\(request.signedHeaders), Signature=\(signature)"
    headers.append((name: "Authorization", value: authorization))
    return SignedRequest(
      canonicalRequest: request.text, stringToSign: stringToSign, signature: signature, headers: headers,
      secrets: [Secret(signature), key.sessionToken].compactMap(\.self))
  }

  /// Derives the signing key, which is valid for one day and service, from the secret access key.
  private func signingKey(day: String) -> [UInt8] {
    [day, service, "tc3_request"].reduce(Array("TC3\(key.secret.reveal())".utf8)) { signingKey, part in
      MessageAuthentication.hmacSHA256(key: signingKey, message: Array(part.utf8))
    }
  }
}
