import JoinPrimitives

/// A value of a YAML or JSON file, with its position.
///
/// Files may contain secrets, so a node prints only its kind.
package struct YAMLNode: Sendable, Hashable {
  /// The content of a node.
  package enum Content: Sendable, Hashable {
    /// `null`, or nothing after the key.
    case null
    /// The text of a string without quotes and escapes, or a number or Boolean as it is written in the file.
    case scalar(String)
    /// A list.
    case sequence([YAMLNode])
    /// Keys and values in the order of the file.
    case mapping([YAMLField])
  }

  /// The value itself, without its position.
  package let content: Content
  /// The position of the first character.
  package let position: FilePosition
  /// Whether a single value has no quotes, no block style (`|` or `>`) and no tag. Only then is `true` a Boolean.
  package let isPlain: Bool

  /// Creates a node.
  package init(_ content: Content, at position: FilePosition, isPlain: Bool = true) {
    self.content = content
    self.position = position
    self.isPlain = isPlain
  }

  /// The value for a key; nil if the node is not a mapping or does not contain the key.
  package subscript(key: String) -> YAMLNode? {
    guard case .mapping(let fields) = content else { return nil }
    return fields.first { $0.key == key }?.value
  }

  /// The kind of value as error messages name it, for example `a list`.
  package var kind: String {
    switch content {
    case .null: "null"
    case .scalar: "a single value"
    case .sequence: "a list"
    case .mapping: "a mapping"
    }
  }
}

/// A key with its value.
package struct YAMLField: Sendable, Hashable {
  /// The key.
  package let key: String
  /// The position of the key.
  package let position: FilePosition
  /// The value.
  package let value: YAMLNode

  /// Creates a field.
  package init(key: String, at position: FilePosition, value: YAMLNode) {
    self.key = key
    self.position = position
    self.value = value
  }

  /// Returns the part of a key that messages may show. It ends at the first character that is unusual in a key, because
  /// in an invalid file a secret may follow.
  package static func excerpt(of key: String) -> String {
    guard Secret.withoutGossipKeys(key) == key else { return Secret.placeholder }
    let maximumLength = 60
    let name = key.prefix(maximumLength).prefix { $0.isLetter || $0.isNumber || "-_.".contains($0) }
    // The unusual character itself helps to find the mistake.
    let unusualCharacter = key.dropFirst(name.count).prefix(1).filter {
      $0.isPunctuation || $0.isSymbol || $0.unicodeScalars.contains(where: \.isHidden)
    }
    let excerpt = String(name + unusualCharacter)
    return excerpt.escapingHiddenCharacters + (excerpt == key ? "" : "…")
  }
}

extension YAMLNode: CustomStringConvertible, CustomReflectable {
  /// The kind of value.
  package var description: String { kind }
  /// A mirror without the content.
  package var customMirror: Mirror { Mirror(self, children: ["kind": kind]) }
}

extension YAMLField: CustomStringConvertible, CustomReflectable {
  /// The kind of the value. The key is not shown, because in an invalid file it may contain a secret.
  package var description: String { "a key with \(value)" }
  /// A mirror without the key.
  package var customMirror: Mirror { Mirror(self, children: ["value": value]) }
}

/// A position in a file. Lines and columns start at 1, and columns count Unicode scalars.
package struct FilePosition: Sendable, Hashable, Comparable, CustomStringConvertible {
  /// The line.
  package let line: Int
  /// The column.
  package let column: Int

  /// Creates a position.
  package init(line: Int, column: Int) {
    self.line = line
    self.column = column
  }

  /// `LINE:COLUMN`.
  package var description: String { "\(line):\(column)" }

  /// Returns whether the left position comes first in the file.
  package static func < (left: Self, right: Self) -> Bool { (left.line, left.column) < (right.line, right.column) }
}

/// An error in a YAML or JSON file. It contains no values from the file.
package struct YAMLError: Error, Sendable, Equatable {
  /// The position of the error.
  package let position: FilePosition
  /// The cause in one line.
  package let message: String
  /// How to correct the file, in one line.
  package let remedy: String

  /// Creates an error.
  package init(_ message: String, at position: FilePosition, remedy: String) {
    self.position = position
    self.message = message
    self.remedy = remedy
  }
}
