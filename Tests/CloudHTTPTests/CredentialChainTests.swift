import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("The credential chain")
struct CredentialChainTests {
  typealias Chain = CredentialChain<String>

  static func absent(_ name: String, _ reason: String) -> Chain.Source {
    Chain.Source(name: name) { _ throws(DiscoveryError) in .absent(reason: reason) }
  }

  static func found(_ name: String) -> Chain.Source {
    Chain.Source(name: name) { _ throws(DiscoveryError) in .found("key of \(name)", origin: "the \(name)") }
  }

  static func failing(_ name: String) -> Chain.Source {
    Chain.Source(name: name) { _ throws(DiscoveryError) in
      throw DiscoveryError(.denied, in: "fake", "access to the role is denied", remedy: "fix the role")
    }
  }

  static func chain(_ sources: Chain.Source...) -> Chain {
    Chain(provider: "fake", sources: sources, remedy: "set FAKE_KEY")
  }

  @Test("The first source with credentials is used, and later ones are not read")
  func first() async throws {
    let chain = Self.chain(Self.absent("a", "no"), Self.found("b"), Self.failing("c"))
    let (credential, origin) = try await chain.resolve(in: .test())
    #expect(credential == "key of b")
    #expect(origin == "the b")
  }

  @Test("An error in a source ends the search, and names the earlier sources")
  func errorInSource() async throws {
    let chain = Self.chain(
      Self.absent("environment", "FAKE_KEY is not set"), Self.failing("profile"), Self.found("role"))
    let error = await #expect(throws: DiscoveryError.self) { _ = try await chain.resolve(in: .test()) }
    #expect(error?.code == .denied)
    #expect(
      error?.message == """
        cannot use credentials from profile: access to the role is denied (none in environment: FAKE_KEY is not set)
        """)
    #expect(error?.remedy == "fix the role")
  }

  @Test("If no source has credentials, the error gives the reason for each")
  func none() async throws {
    let chain = Self.chain(
      Self.absent("environment", "FAKE_KEY is not set"), Self.absent("role", "no metadata service"))
    let error = await #expect(throws: DiscoveryError.self) { _ = try await chain.resolve(in: .test()) }
    #expect(error?.code == .noCredentials)
    #expect(error?.briefExplanation == Explanation("cannot find credentials", remedy: "set FAKE_KEY"))
    #expect(error?.notes == ["none in environment: FAKE_KEY is not set", "none in role: no metadata service"])
  }

  @Test("A source that exists, but cannot be used, is the cause if no other has credentials")
  func obstacle() async throws {
    let file = CredentialChain<String>.Source(name: "file") { _ in .absent(reason: "it is locked", remedy: "unlock it")
    }
    let chain = Self.chain(Self.absent("environment", "FAKE_KEY is not set"), file, Self.absent("role", "no service"))
    let error = await #expect(throws: DiscoveryError.self) { _ = try await chain.resolve(in: .test()) }
    #expect(error?.briefExplanation == Explanation("cannot find credentials: it is locked", remedy: "unlock it"))
    #expect(error?.notes.count == 2)
  }
}
