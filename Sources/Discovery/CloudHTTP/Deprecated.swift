// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

public import JoinDiscovery
import NameResolution

extension AsyncHTTPTransport {
  @available(*, deprecated, message: "use Discovery from PeerDiscovery, which has its own connections")
  @_disfavoredOverload
  public convenience init(environment: Environment, files: any FileSystem = LocalFileSystem()) {
    self.init(environment: environment, files: files, resolver: SystemResolver())
  }
}
