import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The program in the setting `credential_process` of a profile. It runs without a shell, and prints credentials.
///
/// Format: https://docs.aws.amazon.com/sdkref/latest/guide/feature-process-credentials.html
struct CredentialProcess: Sendable, Equatable {
  let program: String
  /// The arguments, which may contain secrets.
  let arguments: [Secret]

  /// Reads the command line in a profile; nil if it has none.
  init?(_ profile: AWSProfile) throws(DiscoveryError) {
    guard let commandLine = profile["credential_process"] else { return nil }
    guard let words = ShellWords.split(commandLine), let program = words.first else {
      throw AWS.error(
        .configuration, "credential_process in \(profile) has an unclosed quote or ends with a backslash",
        remedy: "add the closing quote, or remove the final backslash")
    }
    self.program = program
    arguments = words.dropFirst().map { Secret($0) }
  }

  /// Returns the credentials that the program prints. Credentials without an expiry date are cached until the service
  /// refuses them.
  func credentials(origin: String, in aws: AWSContext) async throws(DiscoveryError) -> AccessKeyCredentials {
    try await aws.cachedCredentials(from: "\(origin), program \(program)") { () throws(DiscoveryError) in
      try await run(origin: origin, in: aws.context)
    }
  }

  private func run(
    origin: String, in context: DiscoveryContext
  ) async throws(DiscoveryError) -> AccessKeyCredentials {
    let json: [UInt8]
    do {
      json = try await context.commands.run(
        Command(program: program, arguments: arguments.map { $0.reveal() }, environment: context.environment.variables))
    } catch {
      throw AWS.error(
        error.reason == .cancelled ? .cancelled : .noCredentials,
        "the credential_process of \(origin) failed: \(error)",
        remedy: error.remedy
          ?? "run the program by hand as the user of this process, and correct it or its command line")
    }
    let provider = AWS.declaration.name
    guard case .literal("1")? = (try? JSONValue(json))?["Version"],
      let credentials = try? AccessKeyCredentials(json: json, returnedBy: program, origin: origin, provider: provider)
    else {
      throw AWS.error(
        .badResponse, "the credential_process of \(origin) did not print credentials as JSON with \"Version\": 1",
        remedy: "change the program so that it prints Version, AccessKeyId and SecretAccessKey, and for temporary "
          + "access keys also SessionToken and Expiration")
    }
    try AWS.checkHeaderValue(
      credentials.key.sessionToken, from: "the SessionToken from the credential_process of \(origin)")
    return credentials
  }
}
