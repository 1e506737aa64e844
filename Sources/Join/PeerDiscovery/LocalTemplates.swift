import JoinDiscovery
import JoinPrimitives
import LocalSystem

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

  @Sendable static func expand(_ template: String) throws -> String {
    var reason = "the address template matches no address of this machine yet"
    let interfaces: [NetworkInterface]
    do {
      interfaces = try NetworkInterface.list()
    } catch {
      throw DiscoveryError(.unreachable, in: "template", "\(error)", remedy: error.shortage?.remedy ?? "")
    }
    do throws(TemplateError) {
      let hosts = try AddressTemplate.evaluateEndpoint(template, interfaces: interfaces)
      if let hosts { return hosts }
    } catch {
      guard error.dependsOnAddresses else { throw error }
      reason = error.message
    }
    throw DiscoveryError(
      .unreachable, in: "template", reason,
      remedy: "wait for the network, or try it with '\(ProgramName.current) template'")
  }
}
