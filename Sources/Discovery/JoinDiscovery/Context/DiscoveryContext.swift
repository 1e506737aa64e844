package import FoundationEssentials
package import JoinPrimitives
package import LocalSystem
public import Logging
internal import Synchronization

/// The context of one lookup, which a provider passes to ``CloudClient``.
public struct DiscoveryContext: Sendable {
  /// Sends HTTP requests.
  package var http: any HTTPTransport
  /// Resolves host names.
  var resolver: any NameResolver
  /// Sends DNS queries.
  package var dns: any DNSClient
  /// Reads files.
  package var files: any FileSystem
  /// Runs programs.
  package var commands: any CommandRunner
  /// The environment variables and the host name.
  package var environment: Environment
  /// The clock for the dates in signatures and for the expiry of tokens.
  package var wallClock: any WallClock = SystemWallClock()
  /// The clock for delays and deadlines.
  package var clock: any Clock<Duration> = ContinuousClock()
  /// Keeps values between the lookups of a session.
  package var cache: SessionCache = .init()
  /// The logger of the lookup. Use the debug level, and put messages for the operator into ``SeedPage/warnings``.
  public var logger: Logger
  /// How long the lookup may take. After this time, its task is cancelled.
  public package(set) var timeLimit = DiscoverySession.hostTimeout
  /// The secrets that the lookup has used so far.
  package var secrets = UsedSecrets()
  /// The URLs that the entry gives without a scheme, by the names of their options.
  package var urlsWithoutScheme: [String: String] = [:]
  /// The TLS settings of the entry, for requests without their own; nil if the provider has no such options.
  package var tls: TLSOptions?
  /// The filter of the entry, with which the rows of a response skip what it does not need; nil to decode all.
  package var rowFilter: MachineFilter?
  /// The Unix socket that receives the requests; nil for TCP.
  package var socketPath: String?
  /// Returns the port of seeds that name none; nil if it is unknown. It decides between several ports of one machine.
  package var joinPort: @Sendable () async -> UInt16? = { nil }

  /// Creates a context.
  package init(
    http: any HTTPTransport, resolver: any NameResolver, dns: any DNSClient, files: any FileSystem,
    commands: any CommandRunner, environment: Environment, logger: Logger
  ) {
    self.http = http
    self.resolver = resolver
    self.dns = dns
    self.files = files
    self.commands = commands
    self.environment = environment
    self.logger = logger
  }
}

extension DiscoveryContext {
  /// The context for requests to other hosts than the service, such as those for tokens. They have their own names.
  package var forOtherHosts: DiscoveryContext {
    var context: DiscoveryContext = self
    context.tls?.serverName = nil
    return context
  }
}

extension DiscoveryContext: CustomReflectable {
  /// A mirror with only the time limit, so that printing shows no credentials.
  public var customMirror: Mirror { Mirror(self, children: ["timeLimit": timeLimit]) }
}

/// A clock that returns the current date and time.
package protocol WallClock: Sendable {
  /// The current date and time.
  var now: Date { get }
}

/// The wall clock of this machine.
package struct SystemWallClock: WallClock {
  /// Creates the clock.
  package init() {}
  /// The current date and time.
  package var now: Date { Date() }
}

/// Values that providers keep between the lookups of a session, such as tokens. A reload of the configuration starts a
/// new session.
package final class SessionCache: Sendable {
  /// The number of values at which the cache starts empty again. Keys can come from files that change.
  package static let limit = 4096

  private let values = Mutex<[String: any Sendable]>([:])

  /// Creates an empty cache.
  package init() {}

  /// Returns the value for `key`. The first call creates it with `makeValue`.
  ///
  /// A key must not contain a secret, but may contain its digest.
  package func value<Value: Sendable>(_ key: String, orMake makeValue: () -> Value) -> Value {
    values.withLock { values in
      if let value = values[key] as? Value { return value }
      if values.count >= Self.limit { values = [:] }
      let value = makeValue()
      values[key] = value
      return value
    }
  }
}

/// The secrets that a lookup has used. A server may repeat them in its response to any later request.
package final class UsedSecrets: Sendable {
  /// The values of the entry's options for passwords.
  package let passwords: [Secret]
  private let secrets: Mutex<Set<Secret>>
  private let isPasswordSent = Atomic(false)

  /// Creates a set that contains these secrets.
  init(_ secrets: [Secret] = [], passwords: [Secret] = []) {
    self.passwords = passwords
    self.secrets = Mutex(Set(secrets))
  }

  /// Adds the secrets of a request.
  package func add(_ newSecrets: [Secret]) { secrets.withLock { $0.formUnion(newSecrets) } }

  /// Records that `CloudClient` has sent a password. It then also recognizes a refusal.
  package func noteSentPassword() { isPasswordSent.store(true, ordering: .relaxed) }

  /// Returns whether an error may be a refusal of a password that `CloudClient` could not recognize.
  ///
  /// A provider of a library user may log in with a client of its own, word the refusal itself, or encode the password.
  func mayRefusePassword(_ error: DiscoveryError) -> Bool {
    guard error.code == .denied, !error.followsLogin else { return false }
    if isPasswordSent.load(ordering: .relaxed) { return error.response == nil }
    return !passwords.isEmpty && (error.response == nil || error.response?.status == 401)
  }

  /// Returns the error with the secrets masked in its message and remedy.
  package func mask(_ error: DiscoveryError) -> DiscoveryError {
    let mask = currentMask
    var masked = error
    masked.cause = mask.apply(to: error.cause)
    masked.notes = error.notes.map { mask.apply(to: $0) }
    masked.remedy = mask.apply(to: error.remedy)
    return masked
  }

  /// Returns the text with the secrets masked.
  func mask(_ text: String) -> String { currentMask.apply(to: text) }

  private var currentMask: SecretMask { SecretMask(secrets.withLock { Array($0) }) }
}

extension Environment {
  /// The logins in the proxy variables as they were typed, and their parts. A program may quote them in an error,
  /// for example because it has taken one part of a login without escapes for the host.
  var proxyLogins: [Secret] {
    let names: [String] = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "http_proxy", "https_proxy", "all_proxy"]
    return names.flatMap { name -> [Secret] in
      guard let url = self[name], let end = url.lastIndex(of: "@") else { return [] }
      let login: Substring = url[(url[..<end].firstRange(of: "://")?.upperBound ?? url.startIndex)..<end]
      return ([login] + login.split(whereSeparator: ":@/?#".contains)).map { Secret(String($0)) }
    }
  }
}
