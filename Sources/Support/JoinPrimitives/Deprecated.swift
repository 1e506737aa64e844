// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

/// Detects a type that implements neither the current nor the deprecated form of a protocol's method. The default of
/// each form calls the other one, which would never end.
package enum DefaultImplementation {
  /// The type whose default of the current form is calling the deprecated form.
  @TaskLocal package static var caller: ObjectIdentifier?
}

@_documentation(visibility: internal)
extension IPAddress {
  @available(*, deprecated, message: "pass a String or a Substring")
  @_disfavoredOverload
  public init?(_ text: some StringProtocol) { self.init(String(text)) }

  @available(*, deprecated, message: "compare with IPAddress(\"255.255.255.255\")")
  public var isBroadcast: Bool { bytes == [255, 255, 255, 255] }

  @available(*, deprecated, message: "use isUnspecified and isMulticast")
  public var isNobodys: Bool { isUnassignable }

  @available(*, deprecated, message: "use the option subnet= of an entry")
  public func isInside(_ network: IPAddress, prefix: Int) -> Bool {
    guard family == network.family, (0...bitWidth).contains(prefix) else { return false }
    return (value ^ network.value) >> (bitWidth - prefix) == 0
  }
}
