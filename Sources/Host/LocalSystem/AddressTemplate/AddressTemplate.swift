package import JoinPrimitives

/// Templates that find addresses of this machine, such as `{{ GetPrivateIP }}`.
///
/// The language is Go's text/template with the functions of HashiCorp's go-sockaddr
/// (https://pkg.go.dev/github.com/hashicorp/go-sockaddr/template). A template has the same result as with go-sockaddr,
/// except for ties in long lists, or an error if it uses an unsupported feature (see docs/address-templates.md).
package enum AddressTemplate {
  /// The maximum length of a template in characters.
  static let maximumLength = 10_000
  /// The maximum depth of nested blocks and parentheses.
  static let maximumDepth = 50
  /// The maximum number of elements in a list, and of bytes in a result.
  static let maximumResultLength = 100_000
  /// The maximum number of commands (functions and values in pipelines) in one evaluation. A command in a loop counts
  /// each time.
  static let maximumCommands = 20_000

  /// Returns `text` with each `{{ … }}` replaced by its result, which is empty if no address matches.
  ///
  /// - Parameter tieWinner: The address that comes before its equals where go-sockaddr leaves their order open.
  package static func render(
    _ text: String, interfaces: [NetworkInterface], tieWinner: IPAddress? = nil
  ) throws(TemplateError) -> String {
    guard text.unicodeScalars.count <= maximumLength else {
      throw TemplateError("the template is longer than \(maximumLength) characters", at: maximumLength)
    }
    return try TemplateEvaluator.evaluate(
      try TemplateParser.parse(text), LocalAddresses(interfaces, tieWinner: tieWinner))
  }

  /// Evaluates an endpoint, which is a host with or without a port: `{{ GetPrivateIP }}:8946`.
  ///
  /// Returns nil if the template leaves the host empty. An IPv6 address gets brackets if a port follows. An endpoint
  /// without `{{ … }}` is returned unchanged.
  package static func evaluateEndpoint(
    _ text: String, interfaces: [NetworkInterface], tieWinner: IPAddress? = nil
  ) throws(TemplateError) -> String? {
    let result = try render(text, interfaces: interfaces, tieWinner: tieWinner)
    guard let lastTemplateEnd = text.ranges(of: "}}").last?.upperBound else { return result }
    let suffix = text[lastTemplateEnd...]
    let hasPort = suffix.hasPrefix(":") && suffix.dropFirst().allSatisfy { $0.isASCII && $0.isNumber }
    let port = hasPort ? suffix : ""
    let host = result.dropLast(port.count)
    if host.allSatisfy(\.isWhitespace) { return nil }
    return hasPort && IPAddress(host)?.family == .v6 ? "[\(host)]\(port)" : result
  }

  /// Returns the port after a template, such as 8946 in `{{ GetPrivateIP }}:8946`; nil if there is none.
  package static func port(in text: String) -> UInt16? { text.split(separator: "}}:").last.flatMap { UInt16($0) } }

  /// Evaluates an endpoint like `evaluateEndpoint`, but also returns nil if a valid template fails because of the
  /// current addresses, for example because an interface is not up yet.
  package static func evaluateEndpointIfPossible(
    _ text: String, interfaces: [NetworkInterface]
  ) throws(TemplateError) -> String? {
    do {
      return try evaluateEndpoint(text, interfaces: interfaces)
    } catch  where error.dependsOnAddresses {
      return nil
    }
  }
}

/// An error in a template.
package struct TemplateError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The cause, and a remedy after a semicolon if there is one.
  package let message: String
  /// The position in the template, counted in Unicode scalars from 0.
  package let offset: Int
  /// Whether the template is valid, and fails only because of the current addresses of this machine.
  package let dependsOnAddresses: Bool

  /// Creates an error. A template function does not know its position, so the evaluator adds it with `at(_:)`.
  init(_ message: String, at offset: Int = 0, dependsOnAddresses: Bool = false) {
    self.message = message
    self.offset = offset
    self.dependsOnAddresses = dependsOnAddresses
  }

  /// Returns the same error with another position.
  func at(_ offset: Int) -> TemplateError {
    TemplateError(message, at: offset, dependsOnAddresses: dependsOnAddresses)
  }

  /// The position, counted from 1, and the message.
  package var description: String { "character \(offset + 1): \(message)" }

  /// Returns the line of `text` that contains the error, and below it a caret that marks the position.
  package func excerpt(of text: String) -> String {
    let before = text.unicodeScalars.prefix(offset)
    let start = before.lastIndex(of: "\n").map(text.unicodeScalars.index(after:)) ?? text.startIndex
    let column = text.unicodeScalars.distance(from: start, to: before.endIndex)
    let line = text[start...].prefix { !$0.isNewline }.map { $0 == "\t" ? " " : $0 }
    return "\(String(line))\n\(String(repeating: " ", count: column))^"
  }

  /// Returns a suggestion that can be appended to a message about a misspelled word. It is empty if no name is similar.
  static func suggestion(for word: String, among names: some Sequence<String>) -> String {
    nearestSpelling(of: word, among: names).map { "; did you mean '\($0)'?" } ?? ""
  }
}
