import Foundation
import JoinTestKit
import Testing

@testable import dkron

/// Checks that `docs/api.md` is complete. `GeneratedDocumentsTests` checks the objects that have samples.
@Suite("The page of routes and JSON fields")
struct APIPageTests {
  private let page: APIPage

  init() throws {
    page = try APIPage()
  }

  /// Returns the code of each Swift file in a folder of `Sources`, without the lines that are comments.
  private static func sources(in folder: String = "") throws -> [String] {
    let root = "\(Release.folder)/../../Sources/\(folder)"
    return try FileManager.default.subpathsOfDirectory(atPath: root).filter { $0.hasSuffix(".swift") }.map { path in
      try String(contentsOfFile: "\(root)/\(path)", encoding: .utf8).split(separator: "\n")
        .filter { !$0.drop(while: \.isWhitespace).hasPrefix("//") }.joined(separator: "\n")
    }
  }

  @Test("The page has the routes that the server declares, with their callers and query parameters")
  func routes() throws {
    // The function that adds a route determines who may call it.
    let restricted: [Substring: Route.Access] = [
      "addClusterPages": .allowed, "addMemberLists": .allowed, "addCommands": .socket,
    ]
    var declared: Set<String> = []
    for function in try Self.sources(in: "Agent/DkronAgent/StatusServer").flatMap({ $0.split(separator: " func ") }) {
      let access = restricted[function.prefix { $0 != "(" }] ?? .anyone
      for call in function.split(separator: " router.").dropFirst() {
        guard let match = call.prefixMatch(of: /(get|post|put|patch|delete|head|on)\((.*?)\)/) else { continue }
        // An argument that is no literal is the variable of a loop over the paths.
        let paths = match.2.hasPrefix("\"") ? match.2 : try #require(function.firstMatch(of: /for path in (.*)/)).1
        let parameters = call.matches(of: /queryParameters\["(\w+)"\]/).map { String($0.1) }
        for path in paths.matches(of: #/"/?(.*?)"/#) {
          declared.insert("\(match.1.uppercased()) /\(path.1) \(access) \(parameters.sorted())")
        }
      }
    }
    let described = page.routes.map { "\($0.name) \($0.access) \($0.parameters.map(\.name).sorted())" }
    #expect(declared.symmetricDifference(described).sorted() == [])
  }

  @Test("The page has each command with the flag --json")
  func commands() throws {
    let commands = try CommandHelp.read(Dkron.self).descendants().filter { _, command in
      command.visibleArguments.contains { $0.names?.first?.name == "json" }
    }
    let described = page.outputs.map { "dkron \($0.command)" }.filter { $0.hasSuffix(" --json") }
    #expect(commands.map { "\($0.path) --json" }.sorted() == described.sorted())
  }

  @Test("The page has the fields of the health status, whose type is private")
  func health() throws {
    let code = try Self.sources(in: "Agent/DkronAgent/StatusServer").joined(separator: "\n")
    let type = try #require(code.firstMatch(of: /(?s)struct HealthDocument.*?\n\}/)).output
    let declared = type.matches(of: /\n  (?:let|var) (\w+)/).map { String($0.1) }
    #expect(declared.sorted() == JSONDocument.health.fields.map(\.path).sorted())
  }

  @Test("The sample of a member has a value for each optional field")
  func member() throws {
    let unset = Mirror(reflecting: try JSONDocument.sampleMembers()[0]).children.filter { "\($0.value)" == "nil" }
    #expect(unset.compactMap(\.label) == [])
  }

  @Test("The page has each key of a dictionary in the files that log")
  func log() throws {
    let keys = try Self.sources().filter { $0.contains("import Logging") }.flatMap { code in
      code.matches(of: /"([a-z_]+)"(?:: "|: \.string|: \.array|\] =\s)/).map { String($0.1) }
    }
    let described = page.log.flatMap(\.fields).compactMap { $0.path.split(separator: ".").last.map(String.init) }
    // An attempt replaces `details` with its fields, and `driver` is a tag. `LogLine` adds the rest.
    let exceptions = ["details", "driver", "level", "message", "time"]
    #expect(Set(keys).symmetricDifference(described).sorted() == exceptions)
  }

  /// `ProgramTests.API` compares the recording with the program.
  @Test("The page has the routes, status codes and fields that a running agent has shown")
  func recording() throws {
    let path = "\(Release.folder)/../Support/api-recording.txt"
    let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
    #expect(!lines.isEmpty)
    #expect(lines.filter { !describes($0) } == [])
  }

  /// Returns whether the page covers a line such as `route: GET /ready: .node:string`.
  private func describes(_ line: Substring) -> Bool {
    let parts = line.split(separator: ": ").map(String.init)
    switch parts[0] {
    case "route":
      guard let route = route(for: parts[1]) else { return false }
      if let status = parts[2].wholeMatch(of: /status (\d+)/)?.1 {
        // The page states these two codes once for all routes on the socket.
        return route.statuses.contains(status) || route.access == .socket && ["400", "503"].contains(status)
      }
      return Self.contains(parts[2], in: [route.response, .error].compactMap(\.self))
    case "output":
      let command = parts[1].replacing(" --probe", with: "")
      return Self.contains(parts[2], in: page.outputs.filter { $0.command == command }.map(\.document))
    default: return Self.contains(parts[1], in: page.log)
    }
  }

  /// Returns the route that serves a request such as `POST /v1/force-leave/b?prune=true`.
  private func route(for request: String) -> Route? {
    let name = request.replacing(/\?.*/, with: "").replacing("HEAD ", with: "GET ")
    return page.routes.first { route in
      route.name == name || route.name.hasSuffix(":name") && name.hasPrefix(route.name.dropLast(":name".count))
    }
  }

  /// Returns whether a document has a field such as `[].Port:number` with that type.
  private static func contains(_ field: String, in documents: [JSONDocument]) -> Bool {
    if field == ":array" { return !documents.isEmpty }
    guard let match = field.wholeMatch(of: /(?:\[\])?\.([^=]+?)(\[\])?:(\w+)/) else { return false }
    let type = match.2 == nil ? String(match.3) : "array of \(match.3)"
    return documents.contains { $0.field(at: String(match.1))?.type.contains(type) == true }
  }
}
