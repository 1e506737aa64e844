import Foundation
import GossipCore
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@testable import PeerGossip
@testable import RetryJoin

@Suite("The data-dir of earlier releases, and the identity of entries")
struct StoredDataTests {
  private func withCopy(of release: Release, _ body: (String) throws -> Void) throws {
    let folder = URL.temporaryDirectory.appending(path: "stored-\(UUID())")
    try FileManager.default.copyItem(atPath: release.path("data-dir"), toPath: folder.path())
    defer { try? FileManager.default.removeItem(at: folder) }
    try body(folder.path())
  }

  private func fingerprint(_ entry: String, _ environment: Environment = [:]) throws -> PeersFile.Fingerprint {
    PeersFile.Fingerprint(
      entries: [try JoinEntry.parse(entry)], registry: BuiltinProviders.registry, environment: environment,
      label: "", machine: Release.machineID, keys: [Secret(Release.secondKey), Secret(Release.firstKey)])
  }

  @Test("There is a peers file of each version, and one of a sidecar")
  func versions() throws {
    let releases = try Release.all()
    let files = try releases.map { try String(contentsOfFile: $0.path("data-dir/join/stored.json"), encoding: .utf8) }
    #expect(Set(files.compactMap { $0.firstMatch(of: /"version":(\d+)/)?.1 }) == ["1", "2", "3", "4"])
    #expect(releases.contains { FileManager.default.fileExists(atPath: $0.path("sidecar-data-dir")) })
  }

  @Test("The rotated key stays, until encrypt changes", arguments: try Release.all())
  func keys(release: Release) throws {
    try withCopy(of: release) { folder in
      let (first, second) = (try GossipKey(Secret(Release.firstKey)), try GossipKey(Secret(Release.secondKey)))
      let third = try GossipKey(bytes: [UInt8](repeating: 3, count: 16))
      for (encrypt, expected) in [(first, [second, first]), (third, [third]), (first, [second, first])] {
        let keys = try ClusterKeys(
          label: .none, configured: KeyRing(primary: encrypt), file: KeyRingFile(folder: folder),
          logger: LogCapture().logger)
        #expect(keys.packetEnvelope.ring?.keys == expected)
      }
    }
  }

  @Test("The saved peers open with the same entry, but not with another one", arguments: try Release.all())
  func peers(release: Release) throws {
    try withCopy(of: release) { folder in
      let stored = try String(contentsOfFile: "\(folder)/join/stored.json", encoding: .utf8)
      let written = try #require(stored.firstMatch(of: /"written":(\d+)/).flatMap { Double($0.1) })
      func load(_ entry: String) throws -> PeersFile.Content {
        let fingerprint = try fingerprint(entry)
        return PeersFile(
          dataDirectory: folder, nodeName: "stored", files: LocalFileSystem(), fingerprint: { fingerprint },
          wallClock: ManualWallClock(Date(timeIntervalSince1970: written + 3600))
        ).load()
      }
      let (same, other) = (try load(Release.entry), try load("10.0.0.5"))
      #expect(same.seeds == [Seed(.loopbackV4, port: 8947)] && same.objection == nil)
      #expect(same.memory.names.times == (stored.contains("names") ? ["peer": -3600] : [:]))
      #expect(Array(same.memory.peerNames.values) == (stored.contains("peerNames") ? ["peer"] : []))
      #expect(other.seeds.isEmpty && other.objection == "the file belongs to another configuration or machine")
      let nodes = [same.memory.servers, same.memory.strangers, same.memory.strangeWorkers].flatMap(\.all)
      #expect(nodes.map(\.name) == (stored.contains("strangers") ? ["peer", "stranger", "stranger-worker"] : []))
      // What a node knows about clusters does not depend on its entries.
      #expect(other.memory.servers == same.memory.servers && other.memory.strangers == same.memory.strangers)
    }
  }

  @Test(
    "A sidecar's peers, names and strangers open on a host with another name",
    arguments: try Release.all().filter { FileManager.default.fileExists(atPath: $0.path("sidecar-data-dir")) })
  func sidecar(release: Release) throws {
    let folder = release.path("sidecar-data-dir")
    let stored = try String(contentsOfFile: "\(folder)/join/former-host.json", encoding: .utf8)
    let written = try #require(stored.firstMatch(of: /"written":(\d+)/).flatMap { Double($0.1) })
    let fingerprint = try fingerprint(Release.entry)
    let content = PeersFile(
      dataDirectory: folder, nodeName: "new-host", ownsFolder: true, files: LocalFileSystem(),
      fingerprint: { fingerprint }, wallClock: ManualWallClock(Date(timeIntervalSince1970: written + 3600))
    ).load()
    #expect(content.objection == nil)
    #expect(content.seeds == [Seed(.loopbackV4, port: 8947)])
    #expect(Array(content.memory.peerNames.values) == ["peer"])
    #expect(content.memory.names.times == ["peer": -3600])
    #expect(content.memory.servers.all.map(\.name) == ["peer"])
    #expect(content.memory.strangers.all.map(\.name) == ["stranger"])
    #expect(content.memory.strangeWorkers.all.map(\.name) == ["stranger-worker"])
  }

  /// The digests are those of the texts `provider=k8s kubeconfig=kubeconfig` and `provider=k8s kubeconfig=…`.
  @Test(
    "A peers file of version 1 matches an entry that the first two releases have masked differently",
    arguments: [
      "c3948c684f17093fd85c0c5445156b4f4dfe0811e4c5c71af81d4f8f92a08a85",
      "03d28a2a62237f7e2e176f5a4e3ab3e853f49f3cc7fdbd478fdfe443171cc34f",
    ])
  func firstVersion(digest: String) throws {
    #expect(try fingerprint("provider=k8s kubeconfig=kubeconfig").earlier.contains(digest))
  }

  // A peers file of version 1 has the digest of these texts. Their masks share code with those of today's log, so a
  // failure here means that such a file no longer opens. Do not change the expected texts.
  @Test(
    "An entry still has the text of the first release",
    arguments: [
      ("provider=http url=https://me:made-up@a/", "provider=http url=https://<secret>@a/"),
      (#"{{ GetInterfaceIP "eth0" }}:8946"#, #"{{ GetInterfaceIP "eth0" }}:8946"#),
      ("provider=k8s kubeconfig=kubeconfig", "provider=k8s kubeconfig=kubeconfig"),
      (
        "provider=hcloud endpoint=http://a/?b api_token=@env:token",
        "provider=hcloud endpoint=http://a/?b api_token=@env:token"
      ),
      ("provider=aws access_key_id=x secret_access_key=y", "provider=aws access_key_id=x secret_access_key=<secret>"),
      (#"provider=k8s label_selector="key=a""#, #"provider=k8s label_selector="…""#),
    ])
  func firstRelease(entry: String, text: String) throws {
    #expect(try JoinEntry.parse(entry).redactedAsInFirstRelease(using: BuiltinProviders.registry) == text)
  }

  @Test(
    "An entry still has the text of the second release",
    arguments: [
      (#"{{ GetInterfaceIP "eth0" }}:8946"#, #"{{ GetInterfaceIP "eth0" }}:8946"#),
      ("provider=hcloud api_token=@env:HCLOUD_TOKEN", "provider=hcloud api_token=@env:HCLOUD_TOKEN"),
      ("provider=hcloud api_token=@env:token", "provider=hcloud api_token=<secret>"),
      ("provider=hcloud api_token=@file:/run/token", "provider=hcloud api_token=@file:/run/token"),
      ("provider=hcloud api_token=@file:token", "provider=hcloud api_token=<secret>"),
      ("provider=k8s kubeconfig=/etc/kube/config", "provider=k8s kubeconfig=/etc/kube/config"),
      ("provider=k8s kubeconfig=kubeconfig", "provider=k8s kubeconfig=…"),
      (#"provider=k8s label_selector="app=a""#, #"provider=k8s label_selector="app=a""#),
      (#"provider=k8s label_selector="key=a""#, "provider=k8s label_selector=…"),
      ("exec=list --role server", #"provider=exec command="list --role server""#),
      ("exec=list --token x", "provider=exec command=…"),
      (#"provider=http url="https://a/?token=x""#, "provider=http url=…"),
      (#"provider=http url="https://a/?b=c" token=x"#, "provider=http url=https://a/?… token=<secret>"),
      (#"{{ GetInterfaceIP "a@b" }}{{/* c */}}"#, #"<secret>@b" }}{{/* c */}}"#),
      ("provider=http url=https://a/b/c", "provider=http url=https://a/b/c"),
      ("provider=http url=https://a/#b", "provider=http url=https://a/#b"), ("seeds.example.:1", "seeds.example:1"),
    ])
  func secondRelease(entry: String, text: String) throws {
    #expect(try JoinEntry.parse(entry).redactedAsInSecondRelease(using: BuiltinProviders.registry) == text)
  }

  @Test(
    "Entries have the same identity if they differ only in secrets, order and spelling",
    arguments: [
      (#"provider=http url="http://a/?cluster=prod""#, #"provider=http url="http://a/?cluster=test""#, false),
      ("provider=k8s kubeconfig=prod", "provider=k8s kubeconfig=test", false),
      (#"provider=k8s label_selector="key=prod""#, #"provider=k8s label_selector="key=test""#, false),
      (#"exec=list --token-file prod"#, #"exec=list --token-file test"#, false),
      ("provider=aws tag_value=@env:CLUSTER", "provider=aws tag_value=@env:CLUSTER", false),
      ("provider=http url=https://a/ token=old", "provider=http token=@file:/new url=https://a/", true),
      ("provider=aws access_key_id=@env:CLUSTER", "provider=aws access_key_id=@env:CLUSTER", true),
      ("provider=aws addr_type=private_v4", "provider=aws address_type=private_v4", true),
    ])
  func identity(first: String, second: String, isSame: Bool) throws {
    let fingerprints = (try fingerprint(first, ["CLUSTER": "prod"]), try fingerprint(second, ["CLUSTER": "test"]))
    #expect((fingerprints.0.current == fingerprints.1.current) == isSame)
  }
}
