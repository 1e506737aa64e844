import AddressTemplate
package import CloudHTTP
package import JoinDiscovery
import LocalSystem
package import Logging
import NameResolution

extension DiscoverySession {
  /// Creates a session that looks up entries with the files, programs, interfaces and name servers of this machine.
  package static func local(
    registry: ProviderRegistry, environment: Environment, transport: AsyncHTTPTransport, logger: Logger
  ) -> DiscoverySession {
    DiscoverySession(
      registry: registry,
      context: DiscoveryContext(
        http: LoggingTransport(transport, clock: ContinuousClock(), logger: logger), resolver: SystemResolver(),
        dns: DNSStubResolver(files: DetachedFileSystem.local), files: DetachedFileSystem.local,
        commands: LocalCommandRunner(), environment: environment, logger: logger),
      expandTemplate: LocalTemplates.expand)
  }
}

extension AsyncHTTPTransport {
  /// Creates a transport for cloud APIs. It finds the addresses of a host even if the name server answers queries for
  /// only one address family.
  package static func local(environment: Environment) -> AsyncHTTPTransport {
    AsyncHTTPTransport(environment: environment, files: DetachedFileSystem.local, resolver: SystemResolver())
  }
}

/// Evaluates the address templates in entries with the interfaces of this machine.
package enum LocalTemplates {
  /// Returns the mistake in a template; nil if it is valid, even if it matches no address yet.
  @Sendable package static func mistake(in template: String) -> String? {
    do {
      _ = try AddressTemplate.render(template, interfaces: NetworkInterface.all())
      return nil
    } catch {
      return error.dependsOnAddresses ? nil : "\(error)"
    }
  }

  @Sendable fileprivate static func expand(_ template: String) throws -> String {
    var reason = "the address template matches no address of this machine yet"
    let interfaces: [NetworkInterface]
    do {
      interfaces = try NetworkInterface.list()
    } catch {
      throw DiscoveryError(.unreachable, in: "template", "\(error)", remedy: "check the limits of this process")
    }
    do throws(TemplateError) {
      let hosts = try AddressTemplate.evaluateEndpoint(template, interfaces: interfaces)
      if let hosts { return hosts }
    } catch {
      guard error.dependsOnAddresses else { throw error }
      reason = error.message
    }
    throw DiscoveryError(
      .unreachable, in: "template", reason, remedy: "wait for the network, or try it with 'dkron template'")
  }
}
