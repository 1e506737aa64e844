internal import JoinCryptography
package import JoinPrimitives

/// A request with its signature.
package struct SignedRequest: Sendable {
  /// The canonical request, which the service rebuilds to check the signature. It can contain a session token.
  let canonicalRequest: String
  /// The string that was signed.
  let stringToSign: String
  /// The signature, 64 hexadecimal digits.
  let signature: String
  /// The headers to send, except `Host`. `Authorization` is the last.
  package let headers: [(name: String, value: String)]
  /// The secrets in the headers.
  package let secrets: [Secret]
}

extension SignedRequest: CustomStringConvertible, CustomReflectable {
  /// The signature. The other properties are not printed, since they can contain the session token.
  package var description: String { signature }
  /// An empty mirror, so that `dump` does not print the session token.
  package var customMirror: Mirror { Mirror(self, children: []) }
}

/// The canonical form of a request. SigV4 (AWS), ACS3 (Alibaba Cloud) and TC3 (Tencent Cloud) sign its hash.
struct CanonicalRequest {
  /// The names of the signed headers, separated by semicolons.
  let signedHeaders: String
  /// The canonical request, as the specifications of SigV4 and ACS3 define it.
  let text: String

  /// The headers that are not signed, since proxies and HTTP clients change them.
  private static let unsignedHeaders: Set<String> = [
    "connection", "expect", "keep-alive", "proxy-authenticate", "proxy-authorization", "te", "trailer",
    "transfer-encoding", "upgrade", "user-agent", "x-amzn-trace-id",
  ]

  /// Creates the canonical form of a request. The Host header, which comes from `url`, is signed too.
  ///
  /// With `encodesPathTwice`, `%20` in the path becomes `%2520`. SigV4 requires this, and ACS3 does not.
  init(
    method: String, url: String, headers: [(name: String, value: String)], bodyHash: String, encodesPathTwice: Bool
  ) {
    let scheme = url.prefix { $0 != ":" }.lowercased()
    let afterScheme = url.firstRange(of: "://").map { url[$0.upperBound...] } ?? url[...]
    let withoutFragment = afterScheme.prefix { $0 != "#" }
    let authority = withoutFragment.prefix { $0 != "/" && $0 != "?" }
    let target = withoutFragment.dropFirst(authority.count)
    let path = target.prefix { $0 != "?" }

    var host = authority.split(separator: "@").last.map { $0.lowercased() } ?? ""
    let defaultPorts = ["https": ":443", "http": ":80"]
    if let port = defaultPorts[scheme], host.hasSuffix(port) { host.removeLast(port.count) }
    // The header has the name without a final dot.
    let portStart: String.Index = host.lastIndex(of: ":") ?? host.endIndex
    host = String(host[..<portStart]).withoutFinalDot + host[portStart...]
    let (headerLines, names) = Self.canonical(headers + [(name: "host", value: host)])
    signedHeaders = names
    text = [
      method, Self.canonical(path: path, encodesTwice: encodesPathTwice),
      Self.canonical(query: target.dropFirst(path.count + 1)), headerLines, names, bodyHash,
    ].joined(separator: "\n")
  }

  /// Signs the request, and adds `Authorization` to the headers that are sent.
  ///
  /// With a scope, the signing key is derived from the secret, and is valid only for the day and service in its parts.
  func signed(
    by key: AccessKey, algorithm: String, scope: (secretPrefix: String, timestamp: String, parts: [String])? = nil,
    headers: [(name: String, value: String)]
  ) -> SignedRequest {
    let parts = scope?.parts ?? []
    let scopeLines = scope.map { [$0.timestamp, parts.joined(separator: "/")] } ?? []
    let hash = Hex.encode(Digest.sha256(Array(text.utf8)))
    let stringToSign = ([algorithm] + scopeLines + [hash]).joined(separator: "\n")
    var digest = Array("\(scope?.secretPrefix ?? "")\(key.secret.reveal())".utf8)
    for message in parts + [stringToSign] {
      digest = MessageAuthentication.hmacSHA256(key: digest, message: Array(message.utf8))
    }
    let signature = Hex.encode(digest)

    let credential = ([key.id] + parts).joined(separator: "/")
    let fields = ["Credential=\(credential)", "SignedHeaders=\(signedHeaders)", "Signature=\(signature)"]
    let authorization = "\(algorithm) \(fields.joined(separator: scope == nil ? "," : ", "))"
    return SignedRequest(
      canonicalRequest: text, stringToSign: stringToSign, signature: signature,
      headers: headers + [("Authorization", authorization)],
      secrets: [Secret(signature), key.sessionToken].compactMap(\.self))
  }

  /// Returns the sorted headers as lines, and their names separated by semicolons.
  private static func canonical(_ headers: [(name: String, value: String)]) -> (lines: String, names: String) {
    var values: [String: String] = [:]
    for (name, value) in headers where !unsignedHeaders.contains(name.lowercased()) {
      let value = value.split { $0 == " " || $0 == "\t" }.joined(separator: " ")
      values[name.lowercased()] = values[name.lowercased()].map { "\($0),\(value)" } ?? value
    }
    let sorted = values.sorted { $0.key < $1.key }
    return (sorted.map { "\($0.key):\($0.value)\n" }.joined(), sorted.map(\.key).joined(separator: ";"))
  }

  /// Resolves `.` and `..`, removes empty segments, and encodes the others.
  private static func canonical(path: Substring, encodesTwice: Bool) -> String {
    var segments: [Substring] = []
    for segment in path.split(separator: "/") where segment != "." {
      if segment == ".." {
        _ = segments.popLast()
      } else {
        segments.append(segment)
      }
    }
    let encoded = segments.map { PercentEncoding.encode($0, except: encodesTwice ? "" : "%") }
    return "/" + encoded.joined(separator: "/") + (path.hasSuffix("/") && !segments.isEmpty ? "/" : "")
  }

  /// Encodes and sorts the parameters.
  private static func canonical(query: Substring) -> String {
    let parameters = query.split(separator: "&").map { parameter in
      let parts = parameter.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        .map { PercentEncoding.encode($0, except: "%") }
      return (name: parts[0], value: parts.count == 2 ? parts[1] : "")
    }
    // The encoded strings are ASCII, so Swift sorts them by their bytes, as the signature requires.
    return parameters.sorted { ($0.name, $0.value) < ($1.name, $1.value) }.map { "\($0.name)=\($0.value)" }
      .joined(separator: "&")
  }
}
