import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite("AWS profiles with roles")
struct AWSProfileChainTests {
  private static let keySettings = "aws_access_key_id = AK\naws_secret_access_key = canary\n"
  private static let accessKey = AWSProfileChain.Base.accessKey(AccessKey(id: "AK", secret: Secret("canary")))

  private static func arn(_ name: String) -> String { "arn:aws:iam::111122223333:role/\(name)" }

  private static func source(_ name: String) -> String { "role_arn = \(arn("a"))\nsource_profile = \(name)\n" }

  private static func role(_ name: String) throws -> AWSRole { try AWSRole(arn: arn(name), setting: "role_arn") }

  /// Returns the chain of the default profile in a config file.
  private func chain(_ config: String) throws(DiscoveryError) -> AWSProfileChain? {
    let files = InMemoryFiles(["/u/.aws/config": config])
    return try AWSProfileChain(AWSProfile(option: nil, in: .test(files: files, environment: ["HOME": "/u"])))
  }

  @Test(
    "A chain begins with the credential_source of a role, or with the profile's own access key",
    arguments: [
      (keySettings, accessKey), (keySettings + "source_profile = default", accessKey),
      (keySettings + "source_profile = b\n[profile b]\naws_access_key_id = B\naws_secret_access_key = b", accessKey),
      (keySettings + "role_arn = \(arn("a"))\ncredential_source = Environment", .credentialSource(.environment)),
      ("role_arn = \(arn("a"))\ncredential_source = Environment", .credentialSource(.environment)),
      ("role_arn = \(arn("a"))\ncredential_source = EcsContainer", .credentialSource(.container)),
      ("role_arn = \(arn("a"))\ncredential_source = Ec2InstanceMetadata", .credentialSource(.instance)),
    ])
  func base(settings: String, base: AWSProfileChain.Base) throws {
    #expect(try chain("[default]\n\(settings)\n")?.base == base)
  }

  @Test("The role of the source profile is assumed first, unless that profile has an access key")
  func roles() throws {
    let config = """
      [default]
      role_arn = \(Self.arn("last"))
      source_profile = middle
      role_session_name = night
      external_id = canary-external
      duration_seconds = 900
      [profile middle]
      role_arn = \(Self.arn("first"))
      source_profile = base
      [profile base]
      role_arn = \(Self.arn("unused"))
      source_profile = default
      \(Self.keySettings)
      """
    let chain = try #require(try chain(config))
    #expect(chain.profile == "profile default")
    #expect(chain.baseProfile == "profile base")
    #expect(chain.base == Self.accessKey)
    var last = try Self.role("last")
    last.sessionName = "night"
    last.externalID = Secret("canary-external")
    last.duration = 900
    #expect(chain.roles == [try Self.role("first"), last])
    #expect(!"\(chain)".contains("canary"))
  }

  @Test("A profile can assume its role with its own access key", arguments: ["", "source_profile = default\n"])
  func ownAccessKey(source: String) throws {
    let chain = try chain("[default]\nrole_arn = \(Self.arn("a"))\n\(source)\(Self.keySettings)")
    #expect(chain?.base == Self.accessKey)
    #expect(chain?.roles == [try Self.role("a")])
  }

  @Test("The role of a web identity is not assumed again, because its credentials already belong to that role")
  func webIdentity() throws {
    let config = """
      [default]
      role_arn = \(Self.arn("last"))
      source_profile = pod
      [profile pod]
      role_arn = \(Self.arn("pod"))
      web_identity_token_file = ~/token
      """
    let chain = try #require(try chain(config))
    let identity = WebIdentity(
      role: try Self.role("pod"), tokenFile: "~/token", setting: "web_identity_token_file in profile pod")
    #expect(chain.base == .webIdentity(identity))
    #expect(chain.roles == [try Self.role("last")])
  }

  @Test("A profile without settings for credentials has no chain")
  func missing() throws {
    #expect(try chain("[default]\nregion = eu-west-1\n") == nil)
  }

  @Test(
    "Invalid or unsupported settings are an error",
    arguments: [
      ("role_arn = \(arn("a"))", "role_arn without source_profile or credential_source"),
      ("credential_source = Environment", "credential_source without role_arn"),
      ("web_identity_token_file = /t", "web_identity_token_file without role_arn"),
      ("role_arn = \(arn("a"))\ncredential_source = Elsewhere", "is not Environment, EcsContainer or"),
      (
        "role_arn = \(arn("a"))\ncredential_source = Environment\nsource_profile = b\n[profile b]\n\(keySettings)",
        "both source_profile and credential_source"
      ),
      (
        "role_arn = \(arn("a"))\nsource_profile = b\n[profile b]\nregion = r",
        "profile b, the source_profile of profile default, has no credentials"
      ),
      ("role_arn = reader\nsource_profile = b\n[profile b]\n\(keySettings)", "role_arn in profile default is 'reader'"),
      ("role_arn = \(arn("a"))\nmfa_serial = m\n\(keySettings)", "mfa_serial"),
      ("role_arn = \(arn("a"))\nduration_seconds = 5\n\(keySettings)", "duration_seconds in profile default is '5'"),
      ("source_profile = b\n[profile b]\n\(keySettings)", "source_profile without role_arn"),
      ("\(source("default"))", "settings form a loop: default, default"),
      (
        "\(source("b"))[profile b]\n\(source("c"))[profile c]\n\(source("b"))",
        "settings form a loop: default, b, c, b"
      ),
      ("credential_process = \"/bin/keys", "an unclosed quote"),
    ])
  func invalid(settings: String, message: String) {
    let error = #expect(throws: DiscoveryError.self) { try chain("[default]\n\(settings)\n") }
    #expect(error?.code == .configuration)
    #expect(error?.message.contains(message) == true, "\(error?.message ?? "")")
  }

  @Test(
    "credential_process is split at spaces, with quotes and backslashes as in a shell",
    arguments: [
      ("/bin/keys --role dkron", ["/bin/keys", "--role", "dkron"]), ("  a  \t b ", ["a", "b"]),
      (#"a "b c" 'd "e' f\ g"#, ["a", "b c", "d \"e", "f g"]), (#"a "b\"c\\d\e" '' """#, ["a", #"b"c\d\e"#, "", ""]),
      (#"a$b `c` | d"#, ["a$b", "`c`", "|", "d"]), (#"a"b'c"'d"e'"#, [#"ab'cd"e"#]), ("a 'b", nil), ("a \"b", nil),
      ("a \\", nil), ("a \"b\\", nil),
    ] as [(String, [String]?)])
  func commandLines(commandLine: String, words: [String]?) {
    #expect(ShellWords.split(commandLine) == words)
  }

  @Test("credential_process takes precedence over a key in the config file, but not in the credentials file")
  func process() throws {
    let config = "[default]\ncredential_process = /bin/keys\n"
    let base = try #require(try chain(config + Self.keySettings)).base
    #expect(base != Self.accessKey)
    let files = InMemoryFiles(["/u/.aws/config": config, "/u/.aws/credentials": "[default]\n\(Self.keySettings)"])
    let profile = try AWSProfile(option: nil, in: .test(files: files, environment: ["HOME": "/u"]))
    #expect(try AWSProfileChain(profile)?.base == Self.accessKey)
  }
}
