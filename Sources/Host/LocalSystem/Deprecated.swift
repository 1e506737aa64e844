// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

public import JoinPrimitives

extension Command {
  @available(*, deprecated, message: "use a provider=exec entry, or run the program yourself")
  @_disfavoredOverload
  public init(
    program: String, arguments: [String] = [], environment: [String: String] = [:], deadline: Duration = .seconds(60),
    outputLimit: Int = 1 << 20
  ) {
    self.init(
      program: program, arguments: arguments, environment: environment, timeout: deadline, outputLimit: outputLimit)
  }

  @available(*, deprecated, message: "use a provider=exec entry, or run the program yourself")
  public var deadline: Duration {
    get { timeout }
    set { timeout = newValue }
  }
}

extension CommandError {
  @available(*, deprecated, message: "throw a DiscoveryError")
  @_disfavoredOverload
  public init(program: String, reason: Reason, complaint: String = "") {
    self.init(program: program, reason: reason, stderrTail: complaint)
  }

  @available(*, deprecated, message: "use description")
  public var complaint: String { stderrTail }
}

/// A resolver that also knows a client for other records. The deprecated context has no parameter for one.
package protocol DNSClientSource {
  var dnsClient: any DNSClient { get }
}

extension NameResolver {
  @available(*, deprecated, message: "use Discovery from PeerDiscovery, which resolves names")
  public func addresses(
    of name: String, family: IPAddress.Family?, timeout: Duration
  ) async throws(NameResolutionError) -> [IPAddress] {
    let result: Result<[IPAddress], NameResolutionError> =
      await DefaultImplementation.$caller.withValue(ObjectIdentifier(Self.self)) {
        do throws(NameResolutionError) {
          return .success(try await addresses(of: name, deadline: timeout))
        } catch {
          return .failure(error)
        }
      }
    let matches: [IPAddress] = try result.get().filter { family == nil || $0.family == family }
    if matches.isEmpty { throw NameResolutionError(name: name, reason: .notFound) }
    return matches
  }

  @available(*, deprecated, message: "report the name in SeedPage.hosts, and the lookup resolves it")
  public func addresses(of name: String, deadline: Duration) async throws(NameResolutionError) -> [IPAddress] {
    guard DefaultImplementation.caller != ObjectIdentifier(Self.self) else {
      throw NameResolutionError(name: name, reason: .failed("\(Self.self) must implement addresses(of:deadline:)"))
    }
    return try await addresses(of: name, family: nil, timeout: deadline)
  }
}

extension NetworkInterface {
  @available(*, deprecated, message: "pass the template as an entry to Discovery from PeerDiscovery")
  @_disfavoredOverload
  public init(name: String, addresses: [IPAddress], isUp: Bool = true) {
    self.init(name: name, flags: isUp ? [.up] : [], addresses: addresses.map { Address($0) })
  }

  @available(*, deprecated, message: "pass the template as an entry to Discovery from PeerDiscovery")
  public var addresses: [IPAddress] {
    get { assignedAddresses.map(\.ip) }
    set { assignedAddresses = newValue.map { Address($0) } }
  }

  @available(*, deprecated, message: "pass the template as an entry to Discovery from PeerDiscovery")
  public var isUp: Bool { flags.contains(.up) }
}
