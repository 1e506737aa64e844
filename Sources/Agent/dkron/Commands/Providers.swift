import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives
import JoinProviders

struct Providers: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "providers", abstract: "List the providers for cloud queries, or show the options of one.")

  @Argument(help: "The name of a provider, for example aws.", completion: .list(BuiltinProviders.registry.names))
  var name: String?

  func run() throws {
    let registry = BuiltinProviders.registry
    guard let name else {
      StandardOutput.write(registry.table)
      return
    }
    guard let provider = registry.provider(named: name) else {
      let nearest = registry.nearestName(to: name).map { "did you mean '\($0)'?" }
      throw CommandFailure(
        .configuration,
        "unknown provider '\(UntrustedText.excerpt(name, limit: 60))'; "
          + (nearest ?? "'\(ProgramName.current) providers' lists all"))
    }
    StandardOutput.write(provider.declaration.help)
  }
}
