import Testing

@Suite("Manifests")
struct ManifestTests {
  @Test("A pod waits for the Secret with its gossip key")
  func requiredSecret() {
    let references = Repository.files.filter { $0.isInside(["config"]) }.flatMap { $0.lines(with: "secretKeyRef") }
    #expect(references.contains { $0.file == "config/kubernetes/dkron.yml" })
    expectNone(references.filter { $0.text.contains("optional") }, "a missing Secret would turn encryption off")
  }
}
