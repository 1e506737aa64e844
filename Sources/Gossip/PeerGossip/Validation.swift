import JoinCryptography
import JoinMembership
import JoinPrimitives

extension MembershipError {
  /// Returns the error for a property of a configuration.
  static func invalid(_ property: String, _ cause: String, remedy: String) -> MembershipError {
    MembershipError(.configuration, "invalid \(property): \(cause)", remedy: remedy)
  }
}

extension ClusterLabel {
  /// Reads the property `clusterLabel`.
  init(configured text: String?) throws(MembershipError) {
    guard let label = ClusterLabel(text ?? "") else {
      throw .invalid("clusterLabel", "it has more than \(ClusterLabel.limit) bytes", remedy: "use a shorter label")
    }
    self = label
  }
}

extension KeyRing {
  /// Reads the property `encryptionKey`; nil if it is not set.
  init?(configured secret: Secret?) throws(MembershipError) {
    guard let secret else { return nil }
    do {
      try self.init(parsing: secret)
    } catch {
      throw .invalid("encryptionKey", error.cause, remedy: error.remedy)
    }
  }
}
