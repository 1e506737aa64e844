import AgentAPI
import ArgumentParser
import JoinProviders

struct GenerateDocs: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "generate-docs",
    abstract: "Generate the pages, the manual and the JSON schema that follow from the declarations.",
    shouldDisplay: false)

  @Flag(help: "Change no files, and fail if one is out of date.") var check = false
  @Argument(help: "The root of the repository.", completion: .directory) var folder = "."

  func run() throws {
    let documents = try GeneratedDocuments(in: folder, registry: BuiltinProviders.registry)
    let problems = try check ? documents.problems() : documents.write()
    guard problems.isEmpty else { throw CommandFailure(.configuration, problems: problems) }
  }
}
