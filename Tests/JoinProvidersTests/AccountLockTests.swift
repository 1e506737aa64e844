import JoinDiscovery
import JoinTestKit
import Testing

@Suite("Refusals that may lock an account")
struct AccountLockTests {
  @Test(
    "Only a refused password may lock an account, wherever it comes from",
    arguments: [
      ("provider=http url=https://a.example/ token=t", false), ("provider=consul service=a token=t", false),
      ("provider=http url=https://a.example/ user=me password=p", true),
      ("provider=vsphere category_name=a tag_name=b host=a.example user=me password=p", true),
      ("provider=k8s kubeconfig=/kubeconfig", true), ("provider=os cloud=a tag_key=a tag_value=b", true),
      ("provider=os cloud=b tag_key=a tag_value=b", true),
    ])
  func refusal(entry: String, mayLockAccount: Bool) async throws {
    let files = InMemoryFiles([
      "/kubeconfig": """
      current-context: a
      contexts: [{name: a, context: {cluster: a, user: a}}]
      clusters: [{name: a, cluster: {server: "https://a.example"}}]
      users: [{name: a, user: {username: me, password: p}}]
      """,
      "/clouds.yaml": """
      clouds:
        a: {auth: {auth_url: "https://a.example/v3", user_id: me, password: p, project_id: a}}
        b: {auth: {auth_url: "https://a.example/v3", user_id: me, password: p}}
      """,
    ])
    let context = DiscoveryContext.test(
      transport: ScriptedTransport { .text($0.url.contains("a.example") || $0.url.contains(":8500") ? 401 : 404, "") },
      files: files,
      environment: ["OS_CLIENT_CONFIG_FILE": "/clouds.yaml"])
    let session = DiscoverySession(registry: ProviderLookup.registry, context: context)
    let error = try #require(await session.lookUp(try JoinEntry.parse(entry)) { _ in }.error)
    #expect(error.code == .denied, "\(error)")
    #expect(error.mayLockAccount == mayLockAccount)
  }
}
