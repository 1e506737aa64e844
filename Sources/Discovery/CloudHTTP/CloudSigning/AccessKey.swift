package import JoinPrimitives

/// An access key of AWS, Alibaba Cloud or Tencent Cloud.
package struct AccessKey: Sendable, Hashable {
  /// The access key ID, for example `AKIA…`. Every request contains it.
  package let id: String
  /// The secret access key, which signs requests and is never sent.
  package let secret: Secret
  /// The session token; nil unless the access key is temporary.
  package let sessionToken: Secret?

  /// Creates an access key.
  package init(id: String, secret: Secret, sessionToken: Secret? = nil) {
    self.id = id
    self.secret = secret
    self.sessionToken = sessionToken
  }
}
