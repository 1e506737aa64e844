package import JoinPrimitives

/// The body of `POST /v1/keys`, which lists or changes the gossip keys of all members.
package struct KeyRequest: Codable, Sendable {
  /// The requested change.
  package enum Action: String, Codable, Sendable {
    /// No change.
    case list
    /// Also decrypt with the key.
    case install
    /// Encrypt with the key.
    case use
    /// Remove the key.
    case remove
  }

  /// The requested change.
  package let action: Action
  /// The key in base64, or for `use` and `remove` also its ID. Nil for `list`.
  package var key: Secret? { keyText.map { Secret($0) } }
  private let keyText: String?
  /// Whether to change the keys even if this may cut off members.
  package let force: Bool?

  /// Creates a request.
  package init(_ action: Action, key: Secret? = nil, force: Bool = false) {
    self.action = action
    keyText = key?.reveal()
    self.force = force
  }

  private enum CodingKeys: String, CodingKey {
    case action, force
    case keyText = "key"
  }
}

/// The response to `POST /v1/keys`: the answers of the members. It contains IDs of keys, but not the keys.
package struct KeyResponse: Codable, Sendable {
  /// The answer of a member.
  package struct Member: Codable, Sendable, Equatable {
    /// The member's name.
    package let name: String
    /// The reason why the member has not carried out the request; nil if it has.
    package let error: String?
    /// For `list`, the IDs of its keys, first the one that encrypts.
    package var keys: [String] = []
  }

  /// The answers of the live members, sorted by name.
  package let members: [Member]
  /// The next step; nil if there is none, or if a member has not carried out the request.
  package var hint: String?
  /// Warnings for the operator.
  package var warnings: [String] = []
}
