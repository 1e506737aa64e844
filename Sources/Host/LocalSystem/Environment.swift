internal import JoinPrimitives

/// The environment variables and the host name that providers see. Tests can replace them.
package struct Environment: Sendable, ExpressibleByDictionaryLiteral {
  /// All variables.
  package let variables: [String: String]
  /// The host name of this machine; empty if it is unknown.
  package let hostName: String

  /// Creates an environment.
  package init(_ variables: [String: String], hostName: String = "") {
    self.variables = variables
    self.hostName = hostName
  }

  /// Creates an environment without a host name.
  package init(dictionaryLiteral elements: (String, String)...) {
    self.init(Dictionary(elements) { _, last in last })
  }

  /// The value of a variable; nil if it is unset or empty.
  package subscript(name: String) -> String? {
    variables[name].flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Returns the value of the first of these variables that is set and not empty.
  package func first(of names: [String]) -> String? {
    names.lazy.compactMap { self[$0] }.first
  }

  /// Returns the key or token in the first of these variables that has one, without the white space around it.
  package func credential(_ names: String...) -> String? {
    names.lazy.compactMap { variables[$0]?.trimming(while: \.isWhitespace) }.first { !$0.isEmpty }.map(String.init)
  }

  /// Returns whether a variable is `true`, in any letter case.
  package func isTrue(_ name: String) -> Bool { self[name]?.lowercased() == "true" }

  /// Returns the path with the value of HOME instead of a leading `~`, as in a shell.
  package func expandingHome(_ path: String) -> String {
    guard path == "~" || path.hasPrefix("~/"), let home = self["HOME"] else { return path }
    return home + String(path.dropFirst())
  }
}
