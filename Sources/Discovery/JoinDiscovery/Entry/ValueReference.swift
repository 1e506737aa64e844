import JoinPrimitives
package import LocalSystem

/// A value, or a reference to it: `@env:NAME` for an environment variable, `@file:/path` for a file. A value that
/// itself begins with `@` is written with `@@`.
///
/// References keep secrets out of process lists and configuration files. They are read again at each lookup.
package enum ValueReference: Sendable, Hashable {
  /// The value itself.
  case literal(String)
  /// The name of an environment variable.
  case environment(String)
  /// The path of a file.
  case file(String)

  /// The maximum size of a file, in bytes.
  static let fileLimit = 65536

  private static let environmentPrefix = "@env:"
  private static let filePrefix = "@file:"

  /// Parses a value.
  package init(parsing text: String) throws(ReferenceError) {
    if !text.hasPrefix("@") {
      self = .literal(text)
    } else if text.hasPrefix("@@") {
      self = .literal(String(text.dropFirst()))
    } else if text.hasPrefix(Self.environmentPrefix), text != Self.environmentPrefix {
      self = .environment(String(text.dropFirst(Self.environmentPrefix.count)))
    } else if text.hasPrefix(Self.filePrefix), text != Self.filePrefix {
      self = .file(String(text.dropFirst(Self.filePrefix.count)))
    } else {
      throw ReferenceError(
        "the value begins with '@' but is not a reference",
        remedy: "write @env:NAME or @file:/path, or @@ for a value that begins with '@'", code: .badValue)
    }
  }

  /// Whether this is the value itself, not a reference.
  package var isLiteral: Bool { if case .literal = self { true } else { false } }

  /// The source of the value, for messages.
  var origin: ValueOrigin {
    switch self {
    case .literal: .entry
    case .environment(let name): .entryVariable(name)
    case .file(let path): .entryFile(path)
    }
  }

  /// Returns the value of a secret option for messages: a reference unchanged, and a placeholder for the secret itself.
  /// The placeholder also replaces a reference whose name or path may be a secret.
  package static func redacted(_ value: String) -> String {
    switch try? ValueReference(parsing: value) {
    case .environment(let name)? where isVariableName(name): value
    case .file(let path)? where FileError.looksLikePath(path): value
    case .environment, .file, .literal, nil: Secret.placeholder
    }
  }

  /// Returns whether a string looks like the name of a variable. If not, it may be the secret itself.
  private static func isVariableName(_ name: String) -> Bool {
    name.wholeMatch(of: /[A-Z0-9_]+|[a-z0-9]+(_[a-z0-9]+)+/) != nil
      && !name.split(separator: "_").contains { Secret.looksLikeToken($0) }
  }

  /// Returns the value. Removes the spaces and empty lines around that of a variable or file; for a password, only the
  /// empty lines.
  package func resolve(environment: Environment, files: any FileSystem, isPassword: Bool = false) throws(ReferenceError)
    -> String
  {
    switch self {
    case .literal(let value): return value
    case .environment(let name):
      guard let value = environment[name] else {
        let name = Self.isVariableName(name) ? name : Secret.placeholder
        throw ReferenceError(
          "the variable \(name) is unset or empty", remedy: "set it, or correct the reference", isMissing: true)
      }
      return try Self.checked(Self.trimmed(value, isPassword: isPassword), from: "the variable \(name)")
    case .file(let path):
      let value = Self.trimmed(try Self.read(path, files: files), isPassword: isPassword)
      if value.isEmpty {
        throw ReferenceError("the file \(path) is empty", remedy: "write the value into it", isMissing: true)
      }
      return try Self.checked(value, from: "the file \(path)")
    }
  }

  /// Returns the value of a variable or file, unless it is in typographic quotes.
  private static func checked(_ value: String, from source: String) throws(ReferenceError) -> String {
    guard value.isInTypographicQuotes else { return value }
    throw ReferenceError("the value of \(source) is in typographic quotes", remedy: "remove them")
  }

  private static func read(_ path: String, files: any FileSystem) throws(ReferenceError) -> String {
    let bytes: [UInt8]
    do {
      bytes = try files.readUTF8(path, limit: fileLimit)
    } catch {
      throw ReferenceError(
        "the file \(FileError(path: FileError.shownPath(path), reason: error.reason))",
        remedy: error.remedy(or: "correct the reference"),
        code: error.reason == .timedOut ? .referenceTimedOut : .badReference, isMissing: error.reason == .notFound)
    }
    // `readUTF8` does not check whether the file is valid UTF-8. Since the file exists, its path is not a secret.
    guard let value = String(validating: bytes, as: UTF8.self) else {
      throw ReferenceError("the file \(path) is not UTF-8 text", remedy: "save it as UTF-8 text")
    }
    return value
  }

  /// Returns a value from a variable or file without what editors and `echo` add around it.
  static func trimmed(_ text: String, isPassword: Bool) -> String {
    let value: Substring = text.trimming(while: \.isWhitespace)
    guard isPassword, !value.isEmpty else { return String(value) }
    let start: String.Index =
      text[..<value.startIndex].lastIndex(where: \.isNewline).map(text.index(after:)) ?? text.startIndex
    return String(text[start..<(text[value.endIndex...].firstIndex(where: \.isNewline) ?? text.endIndex)])
  }
}

/// A reference that is invalid or cannot be read.
package struct ReferenceError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The failure and its cause, without the value.
  package let message: String
  /// The remedy; empty if there is none.
  package let remedy: String
  /// The code of the `EntryError` that reports this error.
  let code: EntryError.Code
  /// Whether the variable or file does not exist, or is empty.
  package let isMissing: Bool

  init(_ message: String, remedy: String, code: EntryError.Code = .badReference, isMissing: Bool = false) {
    self.message = message.escapingControls
    self.remedy = remedy
    self.code = code
    self.isMissing = isMissing
  }

  /// The message and the remedy.
  package var description: String { message.withRemedy(remedy) }
}
