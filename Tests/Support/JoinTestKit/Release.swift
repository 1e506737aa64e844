internal import FoundationEssentials

/// A release whose stored data is in `Tests/StoredData`.
///
/// The node `stored` has written its `data-dir`, after it had joined a member at 127.0.0.1:8947. Since version
/// 0.3.0, that member is the Dkron server `peer`, and the node has met the server `stranger` and its `stranger-worker`.
/// Since 0.4.0, a sidecar on the host `former-host` has written `sidecar-data-dir` in the same way, with the first key.
package struct Release: Sendable, CustomStringConvertible {
  /// The folder with the data of all releases.
  package static let folder: String = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent().appending(path: "StoredData").path

  /// The made-up key with which the node `stored` started in the `data-dir` of each release.
  package static let firstKey: String = Data("made-up first key, not a secret.".utf8).base64EncodedString()
  /// The made-up key to which its cluster changed then.
  package static let secondKey: String = Data("made-up second key, not a secret".utf8).base64EncodedString()
  /// The entry of that node. Nothing listens at its endpoint, so the lookup fails.
  package static let entry: String =
    "provider=digitalocean region=ams3 tag_name=dkron api_token=made-up endpoint=http://127.0.0.1:1/"
  /// The made-up content of `/etc/machine-id` on its machine.
  package static let machineID: String = "0123456789abcdef0123456789abcdef\n"

  /// The commit, which is also the name of the folder.
  package let description: String

  /// Returns all releases.
  package static func all() throws -> [Release] {
    try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.allSatisfy(\.isHexDigit) }.sorted()
      .map(Release.init)
  }

  /// Returns the path of a file or folder of the release.
  package func path(_ name: String) -> String { "\(Self.folder)/\(self)/\(name)" }
}
