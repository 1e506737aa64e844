// Written against the product JoinDiscovery of 3f4969f: a provider with rules and its own options `port` and `max`, in
// a context with an own transport, resolver and file system.
import JoinDiscovery
import JoinPrimitives
import Logging

struct EchoTransport: HTTPTransport {
  func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
    HTTPResponse(status: 200, body: HTTPBody(Array("\(request.url) \(GoDuration.format(request.deadline))".utf8)))
  }
}

struct FixedResolver: NameResolver {
  func addresses(of name: String, deadline: Duration) async throws(NameResolutionError) -> [IPAddress] {
    guard name == "web" else { throw NameResolutionError(name: name, reason: .notFound) }
    return ["10.0.0.5", "10.0.0.6"].compactMap { IPAddress($0) }
  }
}

struct OneFile: FileSystem {
  func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    guard path == "/host" else { throw FileError(path: path, reason: .notFound) }
    return Array("web".utf8)
  }
}

enum Catalog: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "catalog", title: "Catalog", summary: "Finds hosts in a catalog.",
    options: [host.spec, file.spec, user.spec, port.spec, pageSize.spec, tags.spec],
    rules: [.exactlyOne(["host", "file"]), .needs("user", "port"), .conflict("user", "file")],
    example: "provider=catalog host=web", deadline: .seconds(9))

  static let host = ProviderOption.text("host", "The name of the hosts.")
  static let file = ProviderOption.text("file", "A file with that name.")
  static let user = ProviderOption.text("user", "The user of the API.")
  static let tags = ProviderOption.text("tag.", "The tags.")
  static let pageSize = ProviderOption.text("max", "The size of a page.")
  static let port: ProviderOption<Int> = {
    var spec = OptionSpec(key: "port", summary: "The port of the API.")
    spec.placeholder = "PORT"
    spec.fallback = "80"
    return ProviderOption(spec) { Int($0) }
  }()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws -> Void
  ) async throws(DiscoveryError) {
    do {
      let request = HTTPRequest(url: "http://api:\(options[port] ?? 0)", deadline: .seconds(2), bodyLimit: 100)
      print(ServerText.excerpt(try await context.http.send(request).body.collect(limit: request.bodyLimit)))
      let name = try options[host] ?? ServerText.excerpt(context.files.read(options.require(file), limit: 100))
      let command = Command(program: "/bin/echo", arguments: ["-n", name], deadline: .seconds(60))
      print(ServerText.excerpt(try await context.commands.run(command)), context.environment["ZONE"] ?? "")
      print(options.family(tags), options.origin(of: port).isEntry, context.cache.value("key") { 1 })
      var page = SeedPage(seeds: try await context.resolver.addresses(of: name, deadline: .seconds(1)).map { Seed($0) })
      page.rows = 3
      page.skip("stopped")
      try await report(page)
    } catch {
      throw DiscoveryError(.unreachable, in: declaration.name, "\(error)", remedy: "check the catalog")
    }
  }
}

let registry = ProviderRegistry([Catalog.self])
let validator = EntryValidator(registry: registry, environment: [:], files: OneFile())
for options in ["host=web", "", "host=web file=/host", "host=web user=a", "file=/host user=a port=1"] {
  print(validator.problems(in: try JoinEntry.parse("provider=catalog \(options)")).isEmpty ? "valid" : "invalid")
}
let pairs = [EntryPair(key: "provider", value: "catalog"), EntryPair(key: "host", value: "web")]
print(GoDuration.format(try validator.resolve(JoinEntry(pairs: pairs)).deadline))

let session = DiscoverySession(
  registry: registry,
  context: DiscoveryContext(
    http: EchoTransport(), resolver: FixedResolver(), files: OneFile(), environment: ["ZONE": "a"],
    logger: Logger(label: "example")))
for text in ["provider=catalog file=/host port=8500 max=1 tag.role=db", "web:1"] {
  let report = await session.lookUp(try JoinEntry.parse(text)) { print($0.seeds.map(\.endpoint)) }
  print(report.found, report.rows ?? 0, report.skipped.map(\.reason), report.error == nil)
}
