import JoinDiscovery
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite("AWS roles against a moto server that checks signatures", .realTime, .needs(Moto.python))
struct RolesAgainstMotoTests {
  private static let query = "tag_key=dkron tag_value=server"

  @Test("A lookup assumes a role with a web identity token, an access key or another role")
  func roles() async throws {
    let log = LogCapture()
    // 14 setup calls, and the first call of a lookup, which exchanges a token and has no signature.
    try await withMoto(setupCalls: 15) { moto in
      let starter = try await moto.makeUser("starter", allowing: ["sts:AssumeRole"])
      let stranger = try await moto.makeUser("stranger")
      let middle = try await moto.makeRole("middle", allowing: ["sts:AssumeRole"])
      let reader = try await moto.makeRole("reader", allowing: ["ec2:DescribeInstances"])
      let closed = try await moto.makeRole("closed", trusting: middle, allowing: ["ec2:DescribeInstances"])
      let session = try await moto.assumeRole(reader)
      try await moto.startInstances(3, tag: "dkron", "server")
      try await moto.startInstances(1, tag: "dkron", "agent")

      let config = """
        [default]
        region = eu-west-1
        role_arn = \(reader)
        source_profile = base
        [profile base]
        aws_access_key_id = \(starter.id)
        aws_secret_access_key = \(starter.secret)
        [profile middle]
        role_arn = \(middle)
        source_profile = base
        [profile chain]
        region = eu-west-1
        role_arn = \(reader)
        source_profile = middle
        [profile closed]
        role_arn = \(closed)
        source_profile = base
        [profile stranger]
        aws_access_key_id = \(stranger.id)
        aws_secret_access_key = \(stranger.secret)
        [profile unable]
        role_arn = \(reader)
        source_profile = stranger
        """
      let files = ["/config": config, "/token": "canary.token"]

      let token = try await moto.lookUp(
        Self.query,
        ["AWS_WEB_IDENTITY_TOKEN_FILE": "/token", "AWS_ROLE_ARN": reader, "AWS_REGION": "eu-west-1"], files: files,
        log: log)
      #expect(token.report.error == nil)
      #expect(token.report.found == 3)
      #expect(token.report.origin == "region eu-west-1, credentials from the web identity, role \(reader)")

      let option = try await moto.lookUp("\(Self.query) role_arn=\(reader)", starter.variables(), log: log)
      #expect(option.report.error == nil)
      #expect(option.report.found == 3)

      for profile in ["default", "chain"] {
        let found = try await moto.lookUp(
          "\(Self.query) profile=\(profile)", ["AWS_CONFIG_FILE": "/config"], files: files, log: log)
        #expect(found.report.error == nil, "\(found.report)")
        #expect(found.report.found == 3)
        #expect(found.report.origin == "region eu-west-1, credentials from profile \(profile), role \(reader)")
      }

      // `middle` may not search, `closed` does not trust the user, and the user of `unable` may not assume a role.
      for (profile, message, remedy) in [
        ("middle", "profile middle, role \(middle)", "allow ec2:DescribeInstances"), ("closed", closed, "trust policy"),
        ("unable", reader, "allow sts:AssumeRole"),
      ] {
        let denied = try await moto.lookUp(
          "\(Self.query) profile=\(profile) region=eu-west-1", ["AWS_CONFIG_FILE": "/config"], files: files, log: log)
        #expect(denied.report.error?.code == .denied, "\(profile)")
        #expect(denied.report.error?.message.contains(message) == true, "\(denied.report)")
        #expect(denied.report.error?.remedy.contains(remedy) == true, "\(denied.report)")
        #expect(!"\(denied.report)".contains(starter.secret))
      }
      try await expectTokenRequired(for: session, at: moto, log)
      #expect(!log.text.contains(starter.secret))
    }
    #expect(!log.text.contains("canary"))
  }

  /// Checks that the key of a session works only with the token of the session.
  private func expectTokenRequired(for session: Moto.Key, at moto: Moto, _ log: LogCapture) async throws {
    let found = try await moto.lookUp(Self.query, session.variables(), log: log)
    #expect(found.report.error == nil)
    #expect(found.report.found == 3)
    #expect(found.report.origin == "region eu-west-1, credentials from the environment")
    let tasks = try await moto.lookUp("service=ecs \(Self.query)", session.variables(), log: log)
    #expect(tasks.report.error?.remedy.contains("allow ecs:ListClusters") == true)

    for token in [nil, "canary-ended"] {
      let wrong = Moto.Key(id: session.id, secret: session.secret, token: token)
      for service in ["ec2", "ecs"] {
        let denied = try await moto.lookUp("service=\(service) \(Self.query)", wrong.variables(), log: log)
        #expect(denied.report.error?.code == .denied, "\(service), \(token ?? "no token")")
        #expect(denied.seeds.isEmpty)
      }
    }
  }
}
