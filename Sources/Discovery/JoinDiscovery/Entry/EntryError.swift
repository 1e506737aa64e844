import JoinPrimitives

/// A mistake in an entry, with its position, a correction and a remedy, all without secrets.
public struct EntryError: Error, Sendable, Hashable {
  /// The kind of mistake.
  ///
  /// The cases are final: no release adds one, so a `switch` needs no `default`.
  public enum Code: Sendable, Hashable {
    /// The text is not a valid host, cloud query or list of entries.
    case malformed
    /// An address template is invalid.
    case badTemplate
    /// There is no provider with this name.
    case unknownProvider
    /// The provider has no such key.
    case unknownKey
    /// A required key is missing, for example `provider`.
    case missingKey
    /// A value is invalid.
    case badValue
    /// The keys or values break an ``OptionRule`` of the provider.
    case brokenRule
    /// An `@env:` or `@file:` reference cannot be read.
    case badReference
    /// The file of an `@file:` reference could not be read in time. Each lookup tries again.
    case referenceTimedOut
  }

  /// The kind of mistake.
  public let code: Code
  /// The mistake, on one line.
  public let message: String
  /// The entry or the part of it around the mistake, on one line; nil if the message alone is enough.
  public let excerpt: String?
  /// The column of the mistake in the excerpt, counted from 1; nil if the mistake has no single position.
  public let column: Int?
  /// The entry with the mistake corrected; nil if the correction is not certain, or the entry has other mistakes.
  public private(set) var corrected: String?
  /// The same with its secrets.
  private(set) var correctedText: Secret?
  /// The remedy, on one line; empty if there is none.
  public let remedy: String

  init(
    _ code: Code, _ message: String, in entry: RedactedEntry? = nil, corrected: Correction? = nil, remedy: String
  ) {
    self.code = code
    self.message = message.escapingControls
    let excerpt = entry.flatMap { $0.text.isEmpty ? nil : $0.excerpt }
    self.excerpt = excerpt?.line
    column = excerpt?.column
    self.corrected = corrected?.redacted
    correctedText = corrected?.text
    self.remedy = remedy.escapingControls
  }

  /// A copy without the corrected entry.
  var withoutCorrection: EntryError {
    var error = self
    error.corrected = nil
    error.correctedText = nil
    return error
  }

  /// Whether a reference cannot be read. It may work later or on another machine.
  var isBrokenReference: Bool { code == .badReference || code == .referenceTimedOut }

  /// The message and the remedy, for logs.
  public var summary: String { message.withRemedy(remedy) }
}

extension EntryError: CustomStringConvertible {
  /// Lines that show the mistake: the excerpt, a caret under the mistake, and the corrected entry.
  package var details: [String] {
    let caret = column.map { String(repeating: " ", count: $0 - 1) + "^" }
    return [excerpt, caret, corrected.map { "corrected: \($0)" }].compactMap(\.self)
  }

  /// The summary, and lines that show the position of the mistake and its correction.
  public var description: String { ([summary] + details.map { "    \($0)" }).joined(separator: "\n") }
}
