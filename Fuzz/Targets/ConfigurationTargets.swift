import AddressTemplate
import JoinDiscovery
import JoinPrimitives
import JoinProviders
import YAMLTree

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
    _ = try? YAMLReader.read(bytes)
  }
}
