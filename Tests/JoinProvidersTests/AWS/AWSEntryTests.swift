import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("AWS entries")
struct AWSEntryTests {
  /// Validates an entry with these options, and returns the error messages.
  private func problems(_ options: String, _ environment: Environment = [:]) throws -> [String] {
    let lookup = ProviderLookup(environment: environment)
    return lookup.validator.problems(in: try JoinEntry.parse("provider=aws \(options)")).map(\.message)
  }

  @Test(
    "A valid entry has no problems",
    arguments: [
      "tag_key=k tag_value=v", "tag_key=k tag_value=\"\"", "tag.Name=a,b", "filter.vpc-id=vpc-1",
      "tag_key=k tag_value=v tag.b=c filter.d=e", "tag_key=k tag_value=v addr_type=public_v6",
      "tag_key=k tag_value=v address_type=public_v4 region=us-gov-west-1 profile=p timeout=5s",
      "tag_key=k tag_value=v access_key_id=a secret_access_key=b session_token=c endpoint=http://[::1]:5000",
      "asg=self", "asg=workers subnet=10.0.0.0/8 use_dualstack=true", "tag.a=b regions=eu-west-1,eu-central-1",
      "tag.a=b role_arn=arn:aws:iam::111122223333:role/r external_id=x", "tag_key=k tag_value=v service=ec2",
      "tag.k=v service=ecs", "tag.k=v service=ecs ecs_cluster=c ecs_family=f",
    ])
  func valid(options: String) throws {
    #expect(try problems(options) == [])
  }

  @Test(
    "An invalid entry is refused, and the message names the problem",
    arguments: [
      ("region=eu-west-1", "tag_key is missing"), ("tag_key=k", "tag_key is given without tag_value"),
      ("tag_value=v tag.a=b", "tag_value is given without tag_key"),
      ("tag_key=k tag_value=v access_key_id=a", "access_key_id is given without secret_access_key"),
      ("tag_key=k tag_value=v secret_access_key=a", "secret_access_key is given without access_key_id"),
      ("tag_key=k tag_value=v session_token=a", "session_token is given without access_key_id"),
      ("tag_key=k tag_value=v region=EU_West", "region"), ("tag_key=k tag_value=v addr_type=private", "addr_type"),
      ("tag_key=k tag_value=v endpoint=ec2.local", "endpoint"), ("tag_key=k tag_value=v service=eks", "service"),
      ("tag_key=k tag_value=v ecs_cluster=c", "ecs_cluster cannot be used with service=ec2"),
      ("tag_key=k tag_value=v ecs_family=f", "ecs_family cannot be used with service=ec2"),
      ("asg=a service=ecs", "asg cannot be used with service=ecs"),
      ("tag.a=b region=eu-west-1 regions=eu-west-2", "regions cannot be used with region"),
      ("tag.a=b regions=eu-west-1,EU", "regions"), ("tag.a=b role_arn=reader", "role_arn"),
      ("tag.a=b external_id=x", "external_id is given without role_arn"),
      ("filter.vpc-id=v service=ecs", "filter.NAME cannot be used with service=ecs"),
      ("filter.instance-state-name=stopped", "only running instances are joined"),
      ("tag.Name=\",\"", "tag.Name"), ("filter.vpc-id=\"\"", "filter.vpc-id is empty"),
      ("tag_key=k tag_value=a tag.k=a,b", "'k' is given twice, by tag_key and by tag.k"),
      ("tag_key=k tag_value=v access_key_id=\"AKID \" secret_access_key=b", "access_key_id"),
      ("tag_key=k tag_vlaue=v", "tag_vlaue"),
    ])
  func invalid(options: String, message: String) throws {
    let problems = try problems(options)
    #expect(problems.contains { $0.contains(message) }, "\(problems)")
  }

  @Test("A region in the environment is validated like one in the entry")
  func environment() throws {
    #expect(try problems("tag.a=b", ["AWS_REGION": "x/y"]).count == 1)
    #expect(try problems("tag.a=b", ["AWS_DEFAULT_REGION": "eu-west-1"]) == [])
  }
}
