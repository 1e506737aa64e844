import CloudHTTP
import JoinDiscovery

/// Finds the hosts in a file.
enum FileList: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "file", title: "File", summary: "Finds the hosts in a file, which each lookup reads again.",
    options: [file.spec, HostList.path.spec], example: "provider=file file=/etc/dkron/hosts.txt", rowNoun: "host"
  ).whenEmpty { _ in .members("write the hosts of the members into the file") }

  /// Unlike the path of a credential, this one is always shown: nobody gives a secret in its place.
  static let file = ProviderOption<String>(
    "file", "The file with the hosts. It is YAML if its name ends in .yaml or .yml.", placeholder: "FILE"
  ) { $0 }.required

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let file = try NamedFile(
      try options.require(file), setting: "the option file", provider: declaration.name, in: context,
      hidesUnusualPath: false)
    let bytes = try file.bytes(limit: CloudClient.pageLimit)
    let isYAML = [".yaml", ".yml"].contains(where: file.path.lowercased().hasSuffix)
    let list = HostList(bytes: bytes, source: file.shownPath, provider: declaration.name, isYAML: isYAML)
    try await list.report(options, to: report)
  }
}
