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
    let timestamp = date.formatted(
      Date.ISO8601FormatStyle(dateSeparator: .omitted, timeSeparator: .omitted, timeZone: .gmt))
    var headers = headers + [(name: "X-Amz-Date", value: timestamp)]
    if let token = key.sessionToken { headers.append((name: "X-Amz-Security-Token", value: token.reveal())) }

    let request = CanonicalRequest(
      method: method, url: url, headers: headers, bodyHash: Hex.encode(Digest.sha256(body)), encodesPathTwice: true)
    let day = String(timestamp.prefix(8))
    let scope = "\(day)/\(region)/\(service)/aws4_request"
    let requestHash = Hex.encode(Digest.sha256(Array(request.text.utf8)))
    let stringToSign = "AWS4-HMAC-SHA256\n\(timestamp)\n\(scope)\n\(requestHash)"
    let signature = Hex.encode(
      MessageAuthentication.hmacSHA256(key: signingKey(day: day), message: Array(stringToSign.utf8)))
    let authorization =
      "AWS4-HMAC-SHA256 Credential=\(key.id)/\(scope), SignedHeaders=\(request.signedHeaders), Signature=\(signature)"
    headers.append((name: "Authorization", value: authorization))
    return SignedRequest(
      canonicalRequest: request.text, stringToSign: stringToSign, signature: signature, headers: headers,
      secrets: [Secret(signature), key.sessionToken].compactMap(\.self))
  }

  /// Derives the signing key, which is valid for one day, region and service, from the secret access key.
  private func signingKey(day: String) -> [UInt8] {
    var signingKey = Array("AWS4\(key.secret.reveal())".utf8)
    for part in [day, region, service, "aws4_request"] {
      signingKey = MessageAuthentication.hmacSHA256(key: signingKey, message: Array(part.utf8))
    }
    return signingKey
  }
}
