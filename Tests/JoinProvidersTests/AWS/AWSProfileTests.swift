import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite("AWS profiles")
struct AWSProfileTests {
  /// Reads a profile from a credentials file and a config file with this content; nil means that the file is missing.
  private func profile(
    _ option: String? = nil, credentials: String? = nil, config: String? = nil, environment: Environment = [:]
  ) throws(DiscoveryError) -> AWSProfile {
    let files = InMemoryFiles()
    files.set("/u/.aws/credentials", to: credentials)
    files.set("/u/.aws/config", to: config)
    let variables = environment.variables.merging(["HOME": "/u"]) { $1 }
    return try AWSProfile(option: option, in: .test(files: files, environment: Environment(variables)))
  }

  // MARK: - File format

  @Test(
    "In the config file, the section of a profile is [profile NAME] or [default]",
    arguments: [
      ("[default]\nregion = r", "default"), ("[profile ops]\nregion=r", "ops"),
      ("[profile \"my own\"]\nregion = r", "my own"), ("  [ profile   ops ] # mine\n region=r", "ops"),
      ("[profile 'q']\r\nregion = r\r\n", "q"),
    ])
  func configSections(config: String, name: String) throws {
    #expect(try profile(name, config: config)["region"] == "r")
  }

  @Test(
    "In the credentials file, the section of a profile is [NAME]",
    arguments: [
      ("[default]\nREGION =   r  ", "default"), ("[ops]\n# comment\n; comment\n\nregion = r", "ops"),
      ("[profile ops]\nregion = r", "profile ops"), ("[default]\nregion = \"r\" # mine", "default"),
    ])
  func credentialsSections(credentials: String, name: String) throws {
    #expect(try profile(name, credentials: credentials)["region"] == "r")
  }

  @Test("A profile consists of its own section and the services section that it names")
  func nestedSettings() throws {
    let config = """
      [sso-session x]
      region = wrong
      [ops]
      region = wrong
      [profile ops]
        output =
        region = r
        s3 =
          region = wrong
          max = 1
      services = x
      ca_bundle = a=b#c==
      [services x]
      ec2 =
        endpoint_url = http://e
      """
    let profile = try profile("ops", config: config)
    #expect(profile["region"] == "r")
    #expect(profile["ca_bundle"] == "a=b#c==")
    #expect(profile.endpointURL(of: "ec2") == "http://e")
    #expect(profile.endpointURL(of: "ecs") == nil)
  }

  @Test(
    "An error contains the number of an invalid line, but not its content",
    arguments: [("[default\nx = 1", 1), ("[a]\n\ncanary", 3)])
  func invalidLines(config: String, line: Int) throws {
    let error = try #require(throws: DiscoveryError.self) { try profile(config: config) }
    #expect(error.message.contains("/u/.aws/config, line \(line)"))
    #expect(!"\(error)".contains("canary"))
  }

  // MARK: - Profiles

  @Test("The credentials file takes precedence over the config file, and an access key never combines both")
  func precedence() throws {
    let credentials = "[default]\nregion = one\naws_access_key_id = AK1\naws_secret_access_key = canary\n"
    let config = "[default]\nregion = two\noutput = json\naws_access_key_id = AK2\naws_session_token = t2\n"
    let profile = try profile(credentials: credentials, config: config)
    #expect(profile["region"] == "one")
    #expect(profile["output"] == "json")
    #expect(try profile.accessKey == AccessKey(id: "AK1", secret: Secret("canary")))
    var description = "\(profile)"
    dump(profile, to: &description)
    #expect(!description.contains("canary"))

    let incomplete = try self.profile(
      credentials: "[default]\naws_access_key_id = AK1\n",
      config: "[default]\naws_access_key_id = AK2\naws_secret_access_key = s\n")
    #expect(throws: DiscoveryError.self) { try incomplete.accessKey }
  }

  @Test(
    "The profile in the entry takes precedence over AWS_PROFILE, and AWS_PROFILE over AWS_DEFAULT_PROFILE",
    arguments: [
      ("ops", ["AWS_PROFILE": "dev", "AWS_DEFAULT_PROFILE": "test"], "ops"),
      (nil, ["AWS_PROFILE": "dev", "AWS_DEFAULT_PROFILE": "test"], "dev"),
      (nil, ["AWS_DEFAULT_PROFILE": "test"], "test"), (nil, [:], "default"),
    ] as [(String?, [String: String], String)])
  func selection(option: String?, variables: [String: String], expectedName: String) throws {
    let profile = try profile(option, credentials: "[ops]\n[dev]\n[test]\n", environment: Environment(variables))
    #expect(profile.name == expectedName)
    #expect(profile.isFromEntry == (option != nil))
  }

  @Test("A profile must exist unless it is the default one")
  func missing() throws {
    #expect(try profile().absenceReason?.contains("/u/.aws/credentials does not exist") == true)
    #expect(
      try profile(config: "[profile other]\n").absenceReason?.contains("does not contain profile default") == true)
    let error = try #require(throws: DiscoveryError.self) { try profile("ops", config: "[ops]\n") }
    #expect(error.message.hasPrefix("profile ops does not exist"))
  }

  @Test("Without a profile= option, unreadable files are an error only if the environment names a profile or a file")
  func unreadable() throws {
    let files = InMemoryFiles()
    files.fail("/other/.aws/credentials", .denied)
    files.fail("/other/.aws/config", .denied)
    func profile(_ variables: [String: String]) throws -> AWSProfile {
      let environment = Environment(variables.merging(["HOME": "/other"]) { $1 })
      return try AWSProfile(option: nil, in: .test(files: files, environment: environment))
    }
    #expect(try profile([:]).absenceReason?.contains("/other/.aws/config") == true)
    #expect(throws: DiscoveryError.self) { try profile(["AWS_PROFILE": "ops"]) }
    #expect(throws: DiscoveryError.self) { try profile(["AWS_CONFIG_FILE": "/other/.aws/config"]) }
  }

  @Test(
    "A setting can have a colon, and its value can continue on indented lines",
    arguments: [
      ("credential_process: /bin/keys --url=a:b", "/bin/keys --url=a:b"),
      (
        "credential_process = /bin/keys\n  --account other\n\tmode=1\n  region = r",
        "/bin/keys\n--account other\nmode=1"
      ),
      ("credential_process =\n  /bin/keys\n  --all", "/bin/keys\n--all"),
      ("credential_process\u{A0}=\u{A0}/bin/keys\u{A0}", "/bin/keys"),
    ])
  func syntax(settings: String, value: String) throws {
    #expect(try profile(config: "[default]\n\(settings)\n[profile b]\nx = 1")["credential_process"] == value)
  }

  @Test("A file that a variable names may be missing", arguments: ["AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"])
  func missingFile(variable: String) throws {
    #expect(try profile(environment: [variable: "/later"]).absenceReason?.contains("/later does not exist") == true)
  }
}
