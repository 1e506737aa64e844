import JoinPrimitives
import JoinTestKit
import LocalSystem
import YAMLTree

@testable import AgentConfiguration
@testable import JoinDiscovery
@testable import JoinProviders

/// Tests the parsers for entries, templates and files that operators write.
enum ConfigurationTargets {
  private static let registry: ProviderRegistry = BuiltinProviders.registry

  static func testEntry(_ bytes: [UInt8]) {
    let text = String(decoding: bytes, as: UTF8.self)
    for element in (try? EntryList.parse(text, using: registry)) ?? [] {
      do {
        let entry = try JoinEntry.parse(element, using: registry)
        let copy = try? JoinEntry.parse(entry.revealedText, using: registry)
        require(copy == entry, "a printed entry is parsed differently")
        let redacted = entry.redacted(using: registry)
        if let secret = entry["secret_access_key"], secret.utf8.count > 12, !secret.hasPrefix("@") {
          require(!redacted.contains(secret) || text.ranges(of: secret).count > 1, "a redacted entry contains a secret")
        }
      } catch {
        require(!"\(error)".isEmpty, "an error has no message")
      }
    }
  }

  static func testTemplate(_ bytes: [UInt8]) {
    let text = String(decoding: bytes, as: UTF8.self)
    let addresses = ["10.0.0.5", "fd00::5", "127.0.0.1", "192.168.1.7"].compactMap { IPAddress($0) }
    let interface = NetworkInterface(name: "eth0", addresses: addresses.map { .init($0, prefixLength: 24) })
    do {
      _ = try AddressTemplate.evaluateEndpoint(text, interfaces: [interface])
    } catch {
      require(!"\(error)".isEmpty, "an error has no message")
    }
  }

  static func testYAML(_ bytes: [UInt8]) {
    if (try? YAMLReader.read(bytes)) != nil { load(bytes, from: "dkron.yml") }
  }

  static func testJSON(_ bytes: [UInt8]) {
    guard let root = try? JSONReader.read(bytes) else { return }
    let text: String = value(of: root).compactText
    let copy: YAMLNode? = try? JSONReader.read(Array(text.utf8))
    require(copy.map { value(of: $0).compactText } == text, "a printed value is read differently")
    load(bytes, from: "dkron.json")
  }

  static func testINI(_ bytes: [UInt8]) {
    let text = String(decoding: bytes, as: UTF8.self)
    guard let file = try? INIFile(text, path: "config", provider: "aws") else { return }
    let indentedLines: [Substring] = text.split(whereSeparator: \.isNewline)
      .filter { $0.first?.isWhitespace == true }
      .map { $0.trimming(while: \.isWhitespace) }
    for value in file.sections.flatMap(\.settings.values) {
      let lines: [Substring] = value.reveal().split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      require(!lines.contains(""), "a value is empty, or has an empty line")
      require(Set(lines.dropFirst()).isSubset(of: indentedLines), "a value continues on a line that is not indented")
    }
  }

  /// Reads the settings in a file.
  private static func load(_ bytes: [UInt8], from path: String) {
    let files = InMemoryFiles([path: String(decoding: bytes, as: UTF8.self)])
    do {
      _ = try ConfigurationLoader(environment: Environment([:], hostName: "host"), files: files, registry: registry)
        .load(configFile: path)
    } catch {
      require(!error.problems.isEmpty, "an error has no message")
    }
  }

  private static func value(of node: YAMLNode) -> JSONValue {
    switch node.content {
    case .null: .null
    case .scalar(let text): node.isPlain ? .literal(text) : .string(text)
    case .sequence(let items): .array(items.map(value))
    case .mapping(let fields): .object(fields.map { ($0.key, value(of: $0.value)) })
    }
  }
}
