import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import AgentConfiguration

/// The files, environment variables, host name and command line with which a test loads the configuration.
struct TestMachine: CustomTestStringConvertible {
  var files: [String: String] = [:]
  var environment: [String: String] = [:]
  var hostName = "host-1"
  var flags: [FlagValue] = []
  var configFile: String?
  var denied: [String] = []
  var skipsReferences = false

  var testDescription: String { configFile ?? files.keys.sorted().joined(separator: ", ") }

  /// Creates a machine with one file, which `--config` names.
  static func file(_ text: String, at path: String = "dkron.yml") -> TestMachine {
    TestMachine(files: [path: text], configFile: path)
  }

  private var loader: ConfigurationLoader {
    let store = InMemoryFiles(files)
    for path in Array(files.keys) + denied {
      if let end = path.lastIndex(of: "/") { store.fail(String(path[..<end]), .folder) }
    }
    for path in denied { store.fail(path, .denied) }
    return ConfigurationLoader(
      environment: Environment(environment, hostName: hostName), files: store,
      registry: ProviderRegistry([CloudProvider.self]), skipsReferences: skipsReferences,
      checkTemplate: { $0.contains("GetNothing") ? "there is no function GetNothing" : nil })
  }

  func load() throws(ConfigurationError) -> AgentConfiguration {
    try loader.load(flags: flags, configFile: configFile)
  }

  func loadDataDirectory() throws(ConfigurationError) -> String? { try dataDirectory().path }

  func dataDirectory() throws(ConfigurationError) -> ConfigurationLoader.DataDirectory {
    try loader.loadDataDirectory(flags: flags, configFile: configFile)
  }

  func readDkronFile(of configuration: AgentConfiguration) throws(ConfigurationProblem) -> AgentConfiguration {
    try loader.readDkronFile(of: configuration)
  }

  /// The error that loading throws; empty if the configuration is valid.
  var errorText: String {
    do {
      _ = try load()
      return ""
    } catch {
      return error.description
    }
  }
}
