import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

/// A `retry-join` entry for a provider, and the responses of its service, for the conformance tests.
///
/// docs/internals/adding-a-provider.md explains how to write one.
struct ConformanceCase: Sendable, CustomTestStringConvertible {
  /// How the service divides its list into pages.
  enum Paging: Sendable {
    /// Requests contain an offset or a page number.
    case pageNumberOrOffset
    /// A response contains a token for the next request.
    case token
    /// A response contains the URL of the next page.
    case link
    /// The whole list is in one response.
    case none
  }

  static let all: [ConformanceCase] = [
    .aliyun, .aliyunRole,
    .azure, .azureIdentity, .azureScaleSet,
    .consul,
    .digitalOcean,
    .exampleCloud,
    .ec2, .ecs,
    .gce, .gceFile,
    .hetznerCloud,
    .http,
    .kubernetes, .kubernetesService,
    .linode,
    .nomad,
    .oci, .ociProfile,
    .openStack, .openStackCredential, .openStackToken,
    .packet,
    .proxmox,
    .scaleway,
    .softLayer,
    .tencentCloud,
    .triton,
    .vsphere, .vsphereLegacy,
    .vultr,
  ]

  /// The cases whose list can have several pages.
  static let paged = all.filter { $0.paging != .none }

  /// The name of the case, for example `aws-ecs`. `Fixtures/conformance/NAME.txt` contains the expected requests.
  let name: String
  /// A complete entry. Every secret in it contains the word `canary`.
  var entry: String
  let paging: Paging
  /// The environment variables. Secrets contain `canary`.
  var environment: Environment = [:]
  /// The content of files by path. Secrets contain `canary`.
  var files: [String: String] = [:]
  /// Returns the response to a request for anything but a page of the list, for example for a token; nil for a page.
  var nonPageResponse: @Sendable (CloudRequest) -> HTTPResponse? = { _ in nil }
  /// Returns the response to a request for a page of the list.
  let page: @Sendable (FakePage) -> HTTPResponse
  /// A response body without machines.
  let emptyList: String
  /// A response body with null instead of a list; nil if the format has no null.
  var nullList: String?
  /// A response body in which only one machine has an address, 10.0.0.9.
  let listWithIncompleteMachines: String
  /// Returns the body of an error response. It must contain `message`.
  var errorBody: @Sendable (_ status: Int, _ message: String) -> String = { _, message in
    #"{"message":"\#(message)"}"#
  }
  /// Whether the provider repeats a refused request once with new credentials.
  var renewsCredentials = false
  /// Replaces the parts of a recorded request that differ between runs, such as a nonce.
  var normalize: @Sendable (String) -> String = { $0 }
  /// The number of requests that the provider may send at the same time.
  var concurrentRequests = 1
  /// Returns whether a request is a logout, which the provider sends even after an error, and whose result it ignores.
  var isLogout: @Sendable (CloudRequest) -> Bool = { _ in false }
  /// Returns whether the lookup can do without the response to a request.
  var isOptional: @Sendable (CloudRequest) -> Bool = { _ in false }

  /// The provider's name.
  var provider: String {
    guard let parsed = try? JoinEntry.parse(entry), case .query(let name, _) = parsed.kind else { return "" }
    return name
  }

  var testDescription: String { name }
}

/// The content of a page that a fake service returns.
struct FakePage: Sendable {
  let request: CloudRequest
  /// The private IPv4 addresses of the machines, which all match the entry.
  let addresses: [String]
  /// The token of the next page; nil on the last page.
  let nextToken: String?
  /// The total number of pages or machines, for services that return it. It is 1 on the last page, and one million on
  /// all others.
  var total: Int { nextToken == nil ? 1 : 1_000_000 }
  /// The host in `link`; nil for the host of the request.
  var linkHost: String?

  /// The URL of the next page; nil on the last page.
  var link: String? {
    guard let nextToken else { return nil }
    let listURL = request.url.replacing(/[?&]cursor=.*/, with: "")
    let nextURL = "\(listURL)\(listURL.contains("?") ? "&" : "?")cursor=\(nextToken)"
    return linkHost.map { nextURL.replacing(/^https:\/\/[^\/]+/, with: "https://\($0)") } ?? nextURL
  }
}
