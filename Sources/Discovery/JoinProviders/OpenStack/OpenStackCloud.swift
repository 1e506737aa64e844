import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A cloud that `clouds.yaml` describes, with its secrets from `secure.yaml`.
///
/// File format: https://docs.openstack.org/openstacksdk/latest/user/config/configuration.html
struct OpenStackCloud: Sendable {
  /// The path of `clouds.yaml`, for messages.
  let shownPath: String
  /// The name of the region; nil if neither the caller nor the file selects one.
  let region: String?
  /// The sections that may contain a setting of the cloud. The first one that does takes precedence.
  private let sections: [YAMLSection]

  /// Reads a cloud by its name. Without a `region`, `region_name` in the file selects the region, or else the first one
  /// in the list `regions` is used.
  init(_ name: String, region: String?, in context: DiscoveryContext) throws(DiscoveryError) {
    let shownName = UntrustedText.excerpt(name, limit: 60)
    guard let file = try Self.file("clouds", variable: "OS_CLIENT_CONFIG_FILE", in: context) else {
      throw OpenStack.error(
        .configuration, "no clouds.yaml was found for cloud '\(shownName)'",
        remedy: "put it in the working directory, ~/.config/openstack or /etc/openstack, or set "
          + "OS_CLIENT_CONFIG_FILE to its path")
    }
    guard let cloud = try file.section("clouds")?.section(name) else {
      throw OpenStack.error(
        .configuration, "\(file.path.escapingControls) has no cloud '\(shownName)'",
        remedy: "correct cloud= or OS_CLOUD")
    }
    let secure = try Self.file("secure", variable: "OS_CLIENT_SECURE_FILE", in: context)
    let regionName = if let region { region } else { try cloud.text("region_name") }
    let regionSection = try Self.region(regionName, of: cloud)
    self.region = try regionSection?.text("name") ?? regionName
    shownPath = file.path.escapingControls

    // In order of precedence: the settings of the region, those in `secure.yaml`, and those of the cloud itself.
    let sections = [
      try regionSection?.section("values"), try secure?.section("clouds")?.section(name), cloud,
    ].compactMap(\.self)
    // Settings in an `auth` section take precedence over all settings outside of one.
    var authSections: [YAMLSection] = []
    for section in sections {
      if let auth = try section.section("auth") { authSections.append(auth) }
    }
    self.sections = authSections + sections
  }

  /// Returns the value of an option, which the file may contain under the option's key or an alias.
  func text(_ option: OptionSpec) throws(DiscoveryError) -> String? {
    for key in [option.key] + option.aliases {
      if let value = try text(key) { return value }
    }
    return nil
  }

  /// Returns the string for a key; nil if it is missing or empty.
  func text(_ key: String) throws(DiscoveryError) -> String? { try section(with: key)?.text(key) }

  /// Returns the Boolean for a key; nil if it is missing.
  func flag(_ key: String) throws(DiscoveryError) -> Bool? { try section(with: key)?.flag(key) }

  private func section(with key: String) throws(DiscoveryError) -> YAMLSection? {
    for section in sections where try section.text(key) != nil { return section }
    return nil
  }

  /// Returns the item of the list `regions` with this name; without a name, the first item.
  private static func region(_ name: String?, of cloud: YAMLSection) throws(DiscoveryError) -> YAMLSection? {
    // An item is a mapping, or only the name of a region.
    let regions = try cloud.sections("regions", keyForScalars: "name")
    guard let name, !regions.isEmpty else { return regions.first }
    var names: [String] = []
    for region in regions {
      guard let regionName = try region.text("name") else {
        throw region.error("a region has no name", remedy: "add its name")
      }
      if regionName == name { return region }
      names.append(UntrustedText.excerpt(regionName, limit: 60))
    }
    throw cloud.error(
      at: "regions", "the cloud has no region '\(UntrustedText.excerpt(name, limit: 60))'",
      remedy: "set region= or OS_REGION_NAME to one of: \(names.joined(separator: ", "))")
  }

  /// Reads the file whose path is in an environment variable, or else the first one in the folders that OpenStack's own
  /// tools search; nil if these folders contain none. Throws if the variable names a missing file.
  private static func file(
    _ name: String, variable: String, in context: DiscoveryContext
  ) throws(DiscoveryError) -> YAMLSection? {
    let provider = OpenStack.declaration.name
    let environment = context.environment
    if let path = environment[variable] {
      let namedFile = try NamedFile(path, setting: variable, provider: provider, in: context)
      if let file = try YAMLSection(file: namedFile.path, provider: provider, in: context.files) { return file }
      throw namedFile.failure(.notFound)
    }
    let homeConfig = environment["HOME"].map { "\($0)/.config" }
    let configFolders = [environment["XDG_CONFIG_HOME"], homeConfig, "/etc"].compactMap(\.self)
    // The empty string means the working directory.
    for folder in [""] + configFolders.map({ "\($0)/openstack/" }) {
      for fileExtension in ["yaml", "yml"] {
        let path = "\(folder)\(name).\(fileExtension)"
        if let file = try YAMLSection(file: path, provider: provider, in: context.files) { return file }
      }
    }
    return nil
  }
}
