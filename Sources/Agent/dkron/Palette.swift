import DkronAgent
import JoinMembership
import LocalSystem

/// Colours words for a terminal.
struct Palette {
  static let plain: Palette = .init(isOn: false)

  /// The palette for standard output. See https://no-color.org.
  static var standard: Palette { Palette(isTerminal: StandardOutput.isTerminal, Environment.process.variables) }

  let isOn: Bool

  /// Returns a text in the colour of a severity, or in green without one.
  func paint(_ text: String, as severity: Finding.Severity?) -> String {
    let code =
      switch severity {
      case .problem: 31
      case .pending: 33
      case .note: 36
      case nil: 32
      }
    return isOn ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
  }
}

extension Palette {
  init(isTerminal: Bool, _ variables: [String: String]) {
    isOn = isTerminal && variables["NO_COLOR", default: ""].isEmpty && variables["TERM"] != "dumb"
  }
}
