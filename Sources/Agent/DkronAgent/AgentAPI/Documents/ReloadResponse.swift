/// The response to `POST /v1/reload`: whether the agent has accepted its configuration, and what has changed.
///
/// It contains no secrets.
package struct ReloadResponse: Codable, Sendable {
  /// Whether the new configuration is in use. Otherwise, nothing has changed.
  package let isAccepted: Bool
  /// The path of the configuration file, as the agent knows it; nil if there is none.
  package let file: String?
  /// The reasons why the configuration was refused.
  package var errors: [String] = []
  /// Warnings for the operator.
  package var warnings: [String] = []
  /// The settings whose new value is in use. Each is a key, which the old and the new value may follow.
  package var changed: [String] = []
  /// The settings whose new value needs a restart, in the same form.
  package var restartRequired: [String] = []
  /// The keys of the file that have no effect, each with the flag or variable that overrides it.
  package var overridden: [String] = []

  private enum CodingKeys: String, CodingKey {
    case isAccepted = "accepted"
    case restartRequired = "restart_required"
    case file, errors, warnings, changed, overridden
  }
}
