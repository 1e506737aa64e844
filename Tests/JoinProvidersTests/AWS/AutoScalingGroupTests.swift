import JoinDiscovery
import JoinTestKit
import Testing

@Suite("Auto Scaling groups")
struct AutoScalingGroupTests {
  private static let entry = "provider=aws region=eu-west-1 access_key_id=AKIDEXAMPLE secret_access_key=canary-secret"
  private static let tag = (key: "aws:autoscaling:groupName", value: "workers")

  @Test("asg=NAME finds the instances that have the tag of the group")
  func name() async throws {
    let transport = ScriptedTransport(FakeAWS.page(["10.0.0.1"], tag: Self.tag))
    #expect(try await ProviderLookup().run("\(Self.entry) asg=workers", transport).addresses == ["10.0.0.1"])
    let filter = "&Filter.1.Name=tag%3Aaws%3Aautoscaling%3AgroupName&Filter.1.Value.1=workers&"
    #expect(transport.requests.first?.bodyText.contains(filter) == true)
  }

  @Test(
    "asg=self means the group of this instance, which the metadata service or else EC2 returns",
    arguments: [("workers", []), (nil, ["i-100"])] as [(String?, [String])])
  func currentGroup(nameInMetadata: String?, describedInstances: [String]) async throws {
    let transport = FakeAWS.transport(
      metadata: FakeEC2Metadata(group: nameInMetadata), ec2: { _ in FakeAWS.page(["10.0.0.1"], tag: Self.tag) })
    let lookup = ProviderLookup()
    for _ in 0..<2 {
      #expect(try await lookup.run("\(Self.entry) asg=self", transport).addresses == ["10.0.0.1"])
    }
    // The second lookup reuses the name.
    let requests = transport.requests.filter { $0.formValue("InstanceId.1") != nil }
    #expect(requests.map { $0.formValue("InstanceId.1") } == describedInstances)
    #expect(requests.allSatisfy { $0.url == "https://ec2.eu-north-1.amazonaws.com/" })
    #expect(transport.requests.last?.formValue("Filter.1.Value.1") == "workers")
  }

  @Test("A metadata service without the ID of the instance says nothing about its group")
  func withoutInstanceID() async throws {
    let transport = ScriptedTransport { _ in .text(404) }
    let error = try #require(await ProviderLookup().failure("\(Self.entry) asg=self", transport))
    #expect(error.message.hasSuffix("the metadata service returned no instance ID or no region"))
    #expect(error.remedy == "write the name of the group instead of asg=self")
  }

  @Test("asg=self is an error if this instance does not belong to a group")
  func withoutGroup() async throws {
    let error = try #require(await ProviderLookup().failure("\(Self.entry) asg=self", FakeAWS.transport()))
    #expect(error.code == .configuration)
    #expect(error.message == "cannot determine the Auto Scaling group of this instance: it does not belong to a group")
  }
}
