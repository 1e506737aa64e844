package import JoinDiscovery

/// Explains the error codes of a service. All codes in a row have the same meaning and remedy.
package struct ErrorTable: Sendable {
  /// Error codes with the same meaning and remedy.
  package struct Row: Sendable {
    fileprivate enum Message: Sendable, Equatable {
      case throttled, unavailable, refused, forbidden, invalid
      case custom(String)
    }

    /// The error codes of the service.
    fileprivate let serviceCodes: [String]
    fileprivate let code: DiscoveryError.Code
    fileprivate let message: Message
    fileprivate let remedy: String
    fileprivate var isTransient = false

    /// Creates a row for too many requests. If `isTransient` is true, the same request may succeed within seconds.
    package static func throttled(
      _ codes: [String], remedy: String = ErrorClassification.throttlingRemedy, isTransient: Bool = true
    ) -> Row {
      Row(serviceCodes: codes, code: .throttled, message: .throttled, remedy: remedy, isTransient: isTransient)
    }

    /// Creates a row for a service that is unavailable for a while.
    package static func unavailable(_ codes: [String], statusPage: String) -> Row {
      Row(
        serviceCodes: codes, code: .serverFault, message: .unavailable,
        remedy: ErrorClassification.retryRemedy("see \(statusPage)"), isTransient: true)
    }

    /// Creates a row for credentials that the service does not accept. The error lets `retryingAfterRefusal` recover.
    package static func invalidCredentials(_ codes: [String], remedy: String) -> Row {
      Row(serviceCodes: codes, code: .denied, message: .refused, remedy: remedy)
    }

    /// Creates a row for credentials that lack a permission.
    package static func missingPermission(_ codes: [String], remedy: String) -> Row {
      Row(serviceCodes: codes, code: .denied, message: .forbidden, remedy: remedy)
    }

    /// Creates a row for an invalid request.
    package static func invalid(_ codes: [String], remedy: String) -> Row {
      Row(serviceCodes: codes, code: .configuration, message: .invalid, remedy: remedy)
    }

    /// Creates a row for errors with their own message.
    package static func custom(
      _ codes: [String], _ code: DiscoveryError.Code, _ message: String, remedy: String
    ) -> Row {
      Row(serviceCodes: codes, code: code, message: .custom(message), remedy: remedy)
    }
  }

  private let service: String
  private let credentials: String
  private let action: String
  private let rows: [Row]

  /// Creates a table.
  ///
  /// - Parameters:
  ///   - service: The service or a part of it, for example `region eu-west-1`.
  ///   - credentials: The credentials of the request, for example `the access key from profile ops`.
  ///   - action: The purpose of the request, for example `search for instances`.
  package init(service: String, credentials: String, action: String, rows: [Row]) {
    self.service = service
    self.credentials = credentials
    self.action = action
    self.rows = rows
  }

  /// Classifies a response by the first code that the table contains, or else by its status.
  package func classification(
    of response: ErrorResponse, codes: [String], serviceMessage: String, retryAfter: Duration? = nil
  ) -> ErrorClassification {
    classification(of: codes, serviceMessage: serviceMessage, retryAfter: retryAfter)
      ?? ErrorClassification(statusOf: response, serviceMessage: serviceMessage)
  }

  /// Returns the classification for the first code that the table contains; nil if it contains none. A code such as
  /// `InvalidParameter.TagKey` also matches `InvalidParameter`. `serviceMessage` is the service's own description of
  /// the error.
  package func classification(
    of codes: [String], serviceMessage: String, retryAfter: Duration? = nil
  ) -> ErrorClassification? {
    let candidates = codes.flatMap { code in [code, String(code.prefix { $0 != "." })] }
    guard let row = candidates.lazy.compactMap({ code in rows.first { $0.serviceCodes.contains(code) } }).first else {
      return nil
    }
    let message =
      switch row.message {
      case .throttled: "\(service) is throttling requests"
      case .unavailable: "\(service) is unavailable"
      case .refused: "\(service) refused \(credentials)"
      case .forbidden: "\(service) does not allow \(credentials) to \(action)"
      case .invalid: "\(service) rejected the query as invalid"
      case .custom(let message): message
      }
    return ErrorClassification(
      code: row.code, message: "\(message) (\(serviceMessage))", remedy: row.remedy, isTransient: row.isTransient,
      refusesCredentials: row.message == .refused, retryAfter: retryAfter)
  }
}
