import AgentAPI
import AgentConfiguration
import ArgumentParser
import DkronAgent
import FoundationEssentials

/// The options of commands that talk to the agent on this machine. The agent's socket is in its data directory.
struct LocalAgentOptions: ParsableArguments {
  @Option(help: "The data-dir of the agent. Default: the one in the configuration.", completion: .directory)
  var dataDir: String?
  @OptionGroup var config: ConfigFileOption

  func agent(timeout: Duration = .seconds(10)) async throws -> LocalAgent {
    let flags = dataDir.map { [FlagValue(Settings.dataDirectory.key, [$0])] } ?? []
    return LocalAgent(
      dataDirectory: try await CommandEnvironment().findDataDirectory(flags: flags, configFile: config.path),
      timeout: timeout)
  }
}

extension LocalAgent {
  /// Requests a JSON document. Also returns it as text.
  func fetch<Document: Decodable>(
    _ type: Document.Type, from path: String
  ) async throws(CommandFailure) -> (document: Document, json: String) {
    let response = try await get(path)
    return (try response.decode(type), String(decoding: response.body, as: UTF8.self))
  }
}

extension LocalAgent.Response {
  /// Decodes the body. Throws the agent's error message if the agent has rejected the request.
  func decode<Document: Decodable>(_ type: Document.Type) throws(CommandFailure) -> Document {
    guard status == 200 else { throw CommandFailure(status == 400 ? .configuration : .unavailable, errorMessage) }
    do {
      return try JSONDecoder().decode(type, from: Data(body))
    } catch {
      throw CommandFailure(
        .unavailable, "cannot read the agent's response; use the same version of dkron as the agent")
    }
  }
}
