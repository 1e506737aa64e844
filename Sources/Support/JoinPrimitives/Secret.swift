/// A password, token or key that is never printed.
///
/// Interpolation, `print`, `dump` and debuggers show `<secret>`. Only `reveal()` returns the value, so a search for it
/// finds every use.
public struct Secret: Sendable, Hashable {
  private let value: String

  /// Creates a secret.
  public init(_ value: String) {
    self.value = value
  }

  /// Returns the value.
  public func reveal() -> String { value }

  /// Whether the value is an empty string.
  public var isEmpty: Bool { value.isEmpty }

  /// The text that is printed instead of a secret.
  package static let placeholder = "<secret>"
}

extension Secret: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
  /// The placeholder.
  public var description: String { Self.placeholder }
  /// The placeholder.
  public var debugDescription: String { Self.placeholder }
  /// An empty mirror, so that `dump` does not print the value.
  public var customMirror: Mirror { Mirror(self, children: []) }
}
