package import JoinDiscovery

/// The sources in which a provider looks for credentials, in order of priority.
///
/// The first source with credentials is used. If its credentials are invalid, the lookup fails: the next source may
/// belong to another account.
package struct CredentialChain<Credential: Sendable>: Sendable {
  /// The result of one source.
  package enum Result: Sendable {
    /// Valid credentials. `origin` describes where they come from, in results and errors.
    case found(Credential, origin: String)
    /// No credentials. `reason` explains why, for example `AWS_ACCESS_KEY_ID is not set`. A source that exists here,
    /// but cannot be used, has its own `remedy`. If no later source has credentials, it is the cause of the error.
    case absent(reason: String, remedy: String = "")
  }

  /// A source of credentials.
  package struct Source: Sendable {
    /// The name in errors, for example `the environment`.
    package let name: String
    /// Looks for credentials. Throws if they are invalid.
    package let load: @Sendable (DiscoveryContext) async throws(DiscoveryError) -> Result

    /// Creates a source. An error with one of `absenceCodes` means that it has no credentials.
    package init(
      name: String, absenceCodes: [DiscoveryError.Code] = [],
      load: @escaping @Sendable (DiscoveryContext) async throws(DiscoveryError) -> Result
    ) {
      self.name = name
      self.load = { context throws(DiscoveryError) in
        do throws(DiscoveryError) {
          return try await load(context)
        } catch {
          guard absenceCodes.contains(error.code) else { throw error }
          return .absent(reason: error.message)
        }
      }
    }
  }

  private let provider: String
  private let sources: [Source]
  private let remedy: String

  /// Creates a chain. `remedy` is for the error if no source has credentials.
  package init(provider: String, sources: [Source], remedy: String) {
    self.provider = provider
    self.sources = sources
    self.remedy = remedy
  }

  /// Returns the credentials of the first source that has any, and their origin.
  package func resolve(
    in context: DiscoveryContext
  ) async throws(DiscoveryError) -> (credential: Credential, origin: String) {
    var absences: [String] = []
    var obstacle: DiscoveryError?
    for source in sources {
      do {
        switch try await source.load(context.forOtherHosts) {
        case .found(let credential, let origin): return (credential, origin)
        case .absent(let reason, let remedy) where obstacle == nil && !remedy.isEmpty:
          obstacle = DiscoveryError(.noCredentials, in: provider, "cannot find credentials: \(reason)", remedy: remedy)
        case .absent(let reason, _): absences.append("none in \(source.name): \(reason)")
        }
      } catch {
        var error = error
        error.cause = "cannot use credentials from \(source.name): \(error.cause)"
        throw error.noting(absences)
      }
    }
    let error = obstacle ?? DiscoveryError(.noCredentials, in: provider, "cannot find credentials", remedy: remedy)
    throw error.noting(absences)
  }
}
