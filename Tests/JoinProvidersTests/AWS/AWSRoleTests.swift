import JoinDiscovery
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@Suite("AWS roles and credential processes")
struct AWSRoleTests {
  private static let entry = "provider=aws tag_key=dkron tag_value=server region=eu-west-1"
  private static let role = "arn:aws:iam::111122223333:role/reader"
  private static let config = """
    [default]
    role_arn = \(role)
    source_profile = base
    external_id = canary-external
    [profile base]
    aws_access_key_id = AKBASE
    aws_secret_access_key = canary-base
    [profile partner]
    role_arn = arn:aws:iam::444455556666:role/partner
    source_profile = default
    duration_seconds = 1800
    [profile process]
    credential_process = /opt/keys --for "the agent" canary-argument
    """

  private func lookup(
    _ config: String = Self.config, _ variables: [String: String] = [:], commands: ScriptedCommandRunner = .init()
  ) -> ProviderLookup {
    ProviderLookup(
      environment: Environment(variables.merging(["HOME": "/h", "AWS_EC2_METADATA_DISABLED": "true"]) { $1 }),
      files: InMemoryFiles(["/h/.aws/config": config]), commands: commands)
  }

  // MARK: - Roles

  @Test("AssumeRole is signed with the access key of the source profile, and DescribeInstances with that of the role")
  func request() async throws {
    let response = try Fixture.text("aws/assume-role.xml")
    let transport = FakeAWS.transport(sts: { _ in .text(200, response) })
    let pages = try await lookup().run(Self.entry, transport)
    #expect(pages.first?.origin == "region eu-west-1, credentials from profile default, role \(Self.role)")

    let request = try #require(transport.requests.first)
    #expect(transport.requests.map(\.accessKeyID) == ["AKBASE", "ASIAASSUMED"])
    #expect(transport.requests.last?.header("X-Amz-Security-Token") == "canary-assumed-token")
    #expect(request.url == "https://sts.eu-west-1.amazonaws.com/")
    #expect(request.header("Authorization")?.contains("/eu-west-1/sts/aws4_request") == true)
    #expect(
      request.bodyText == "Action=AssumeRole&Version=2011-06-15&"
        + "RoleArn=arn%3Aaws%3Aiam%3A%3A111122223333%3Arole%2Freader&"
        + "RoleSessionName=dkron&ExternalId=canary-external")
  }

  @Test("The role in an entry is assumed with the credentials that the lookup would use otherwise")
  func roleInEntry() async throws {
    let options = "access_key_id=AKENTRY secret_access_key=canary-entry role_arn=\(Self.role) external_id=canary-id"
    let transport = FakeAWS.transport()
    let lookup = lookup("")
    for _ in 0..<2 {
      let pages = try await lookup.run("\(Self.entry) \(options)", transport)
      #expect(pages.first?.origin == "region eu-west-1, credentials from the entry, role \(Self.role)")
    }
    #expect(transport.requests.map(\.accessKeyID) == ["AKENTRY", "ASIA-reader", "ASIA-reader"])
    #expect(transport.requests.first?.formValue("ExternalId") == "canary-id")
  }

  @Test("A role can be assumed with the credentials of another role")
  func chain() async throws {
    let transport = FakeAWS.transport()
    let pages = try await lookup().run("\(Self.entry) profile=partner", transport)
    #expect(transport.requests.map(\.accessKeyID) == ["AKBASE", "ASIA-reader", "ASIA-partner"])
    #expect(transport.requests.map { $0.formValue("DurationSeconds") } == [nil, "1800", nil])
    #expect(pages.first?.origin?.hasSuffix("profile partner, role arn:aws:iam::444455556666:role/partner") == true)
  }

  @Test("The credentials of a role are renewed five minutes before they expire")
  func renewal() async throws {
    let lookup = lookup()
    let expiryDates = AwaitableValue(["2026-11-23T11:00:00Z", "2026-11-23T12:00:00Z"])
    let transport = FakeAWS.transport(
      sts: { request in FakeAWS.roleCredentials(request, expires: expiryDates.change { $0.removeFirst() }) })
    // The first lookup is at 10:00, the second at 10:54, and the third at 10:56.
    for (minutesLater, stsRequestCount) in [(0, 1), (54, 1), (2, 2)] {
      lookup.wallClock.advance(by: .seconds(60 * minutesLater))
      _ = try await lookup.run(Self.entry, transport)
      #expect(transport.requests.count(where: \.isForSTS) == stsRequestCount)
    }
    #expect(transport.requests.count == 5)
  }

  @Test("Refused credentials of a role are renewed once")
  func refused() async throws {
    let keyCount = AwaitableValue(0)
    let transport = FakeAWS.transport(
      ec2: { $0.accessKeyID == "ASIA2" ? FakeAWS.page(["10.0.0.1"]) : FakeAWS.error(400, "ExpiredToken") },
      sts: { request in
        keyCount.change { $0 += 1 }
        return FakeAWS.roleCredentials(request, accessKeyID: "ASIA\(keyCount.current)")
      })
    #expect(try await lookup().run(Self.entry, transport).addresses == ["10.0.0.1"])
    #expect(transport.requests.map(\.accessKeyID) == ["AKBASE", "ASIA1", "AKBASE", "ASIA2"])
  }

  @Test("If STS refuses the time of this machine, requests to EC2 also use the time of STS")
  func clockSkew() async throws {
    // This machine's clock says 10:00, and that of STS 09:30.
    let transport = ScriptedTransport { request in
      guard request.header("X-Amz-Date") == "20261123T093000Z" else {
        return .text(
          403, headers: [("Date", "Mon, 23 Nov 2026 09:30:00 GMT")],
          "<ErrorResponse><Error><Code>SignatureDoesNotMatch</Code></Error></ErrorResponse>")
      }
      return request.isForSTS ? FakeAWS.roleCredentials(request) : FakeAWS.page(["10.0.0.1"])
    }
    let pages = try await lookup().run(Self.entry, transport)
    #expect(transport.requests.count == 3)
    let warnings = pages.flatMap(\.warnings)
    #expect(warnings.count == 1)
    #expect(warnings.first?.contains("30 minutes ahead of") == true)
  }

  @Test("If a role cannot be assumed, the error names it, and no other credentials are used")
  func forbidden() async throws {
    let transport = FakeAWS.transport(sts: { _ in FakeAWS.stsError(403, "AccessDenied") })
    let lookup = lookup()
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.code == .denied)
    #expect(
      error.message.contains("does not allow the access key from profile base to assume \(Self.role)"), "\(error)")
    #expect(error.remedy.contains("allow sts:AssumeRole on \(Self.role)"))
    #expect(error.remedy.contains("trust policy"))
    #expect(error.remedy.contains("the external ID"))
    #expect(transport.requests.count == 1)
    #expect(!"\(error) \(lookup.log.text)".contains("canary"))
  }

  @Test("A role can be assumed with the access key in the environment (credential_source = Environment)")
  func credentialSource() async throws {
    let config = "[profile p]\nrole_arn = \(Self.role)\ncredential_source = Environment\n"
    let transport = FakeAWS.transport()
    let lookup = lookup(config, ["AWS_ACCESS_KEY_ID": "AKENV", "AWS_SECRET_ACCESS_KEY": "canary"])
    _ = try await lookup.run("\(Self.entry) profile=p", transport)
    #expect(transport.requests.map(\.accessKeyID) == ["AKENV", "ASIA-reader"])
  }

  @Test(
    "A credential_source without credentials is an error that names its profile",
    arguments: ["Environment", "EcsContainer", "Ec2InstanceMetadata"])
  func missingSource(name: String) async throws {
    let config = """
      [profile p]
      role_arn = \(Self.role)
      source_profile = q
      [profile q]
      role_arn = \(Self.role)
      credential_source = \(name)
      """
    let error = try #require(await lookup(config).failure("\(Self.entry) profile=p"))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("profile q has the credential_source \(name)"))
  }

  // MARK: - Credential processes

  @Test("A credential process runs without a shell, and runs again shortly before its credentials expire")
  func process() async throws {
    let commands = ScriptedCommandRunner { _ in
      #"{"Version":1,"AccessKeyId":"ASIAPROGRAM","SecretAccessKey":"canary-s","SessionToken":"canary-t","#
        + #""Expiration":"2026-11-23T11:00:00Z"}"#
    }
    let lookup = lookup(Self.config, ["PATH": "/bin"], commands: commands)
    let transport = FakeAWS.transport()
    for _ in 0..<2 {
      let pages = try await lookup.run("\(Self.entry) profile=process", transport)
      #expect(pages.first?.origin == "region eu-west-1, credentials from profile process")
    }
    #expect(transport.requests.map(\.accessKeyID) == ["ASIAPROGRAM", "ASIAPROGRAM"])
    #expect(commands.received.count == 1)
    let command = try #require(commands.received.first)
    #expect(command.program == "/opt/keys")
    #expect(command.arguments == ["--for", "the agent", "canary-argument"])
    #expect(command.environment["PATH"] == "/bin")

    // At 10:56, the credentials expire in less than five minutes, so the process runs again. It prints the same ones,
    // which still expire too soon to be reused, so one lookup can run it several times.
    lookup.wallClock.advance(by: .seconds(56 * 60))
    _ = try await lookup.run("\(Self.entry) profile=process", transport)
    #expect(commands.received.count > 1)
  }

  @Test(
    "Invalid output of a credential process is an error that does not show the output",
    arguments: [
      "", "canary", #"{"Version":2,"AccessKeyId":"a","SecretAccessKey":"canary"}"#,
      #"{"Version":1,"SecretAccessKey":"canary"}"#,
    ])
  func invalidOutput(output: String) async throws {
    let lookup = lookup(commands: ScriptedCommandRunner { _ in output })
    let error = try #require(await lookup.failure("\(Self.entry) profile=process"))
    #expect(error.code == .badResponse)
    #expect(error.message.contains("credential_process of profile process"))
    #expect(!"\(error) \(lookup.log.text)".contains("canary"))
  }

  @Test("If a credential process fails, the error contains the end of its standard error")
  func failingProcess() async throws {
    let commands = ScriptedCommandRunner { (command) throws(CommandError) in
      throw CommandError(program: command.program, reason: .exited(code: 3), stderrTail: "no session")
    }
    let error = try #require(await lookup(commands: commands).failure("\(Self.entry) profile=process"))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("/opt/keys exited with code 3: no session"))
  }

  @Test("If a lookup times out while a credential process runs, the error names the program")
  func hangingProcess() async throws {
    let hasStarted = AwaitableValue(false)
    let commands = ScriptedCommandRunner { (command) throws(CommandError) in
      hasStarted.change { $0 = true }
      // Wait until the lookup cancels this task.
      _ = try? await AwaitableValue(()).first { _ -> Void? in nil }
      throw CommandError(program: command.program, reason: .cancelled)
    }
    let clock = ManualClock()
    var context = lookup(commands: commands).context(FakeAWS.transport())
    context.clock = clock
    let session = DiscoverySession(registry: BuiltinProviders.registry, context: context)
    let entry = try JoinEntry.parse("\(Self.entry) profile=process timeout=5s")
    async let report = session.lookUp(entry) { _ in }
    try await hasStarted.waitUntil { $0 }
    _ = try await clock.nextSleep()
    clock.advance(by: .seconds(5))
    let error = try #require(await report.error)
    #expect(error.message == "timed out after 5s while waiting for the program /opt/keys")
    #expect(error.remedy == "run it by hand: it may be waiting for a login")
  }
}
