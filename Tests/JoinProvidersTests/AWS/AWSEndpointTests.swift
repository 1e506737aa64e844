import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite("AWS endpoints")
struct AWSEndpointTests {
  /// Returns the URL of a service for an entry with these options. `config` is the content of the config file.
  private static func url(
    _ region: String, _ environment: Environment = [:], options: String = "", config: String = "",
    service: String = "ec2"
  ) async throws -> String {
    let lookup = ProviderLookup(
      environment: Environment(environment.variables.merging(["HOME": "/u"]) { $1 }),
      files: InMemoryFiles(["/u/.aws/config": config]))
    let options = try lookup.resolve("provider=aws tag.a=b region=\(region) \(options)").options
    let aws = try await AWSContext(options, in: lookup.context(ScriptedTransport()))
    return try AWSEndpoint(of: service, option: options[AWS.endpoint], in: aws).url
  }

  @Test(
    "The host name depends on the partition of the region",
    arguments: [
      ("eu-west-1", "ec2.eu-west-1.amazonaws.com"), ("me-central-1", "ec2.me-central-1.amazonaws.com"),
      ("cn-north-1", "ec2.cn-north-1.amazonaws.com.cn"), ("us-gov-west-1", "ec2.us-gov-west-1.amazonaws.com"),
      ("us-iso-east-1", "ec2.us-iso-east-1.c2s.ic.gov"), ("us-isob-east-1", "ec2.us-isob-east-1.sc2s.sgov.gov"),
      ("eu-isoe-west-1", "ec2.eu-isoe-west-1.cloud.adc-e.uk"),
      ("us-isof-south-1", "ec2.us-isof-south-1.csp.hci.ic.gov"),
      ("eusc-de-east-1", "ec2.eusc-de-east-1.amazonaws.eu"), ("xx-new-9", "ec2.xx-new-9.amazonaws.com"),
    ])
  func partitions(region: String, host: String) async throws {
    #expect(try await Self.url(region) == "https://\(host)/")
  }

  @Test(
    "FIPS and dual-stack endpoints can be chosen in the environment and in the profile",
    arguments: [
      ("eu-west-1", true, false, "ec2-fips.eu-west-1.amazonaws.com"),
      ("eu-west-1", false, true, "ec2.eu-west-1.api.aws"),
      ("eu-west-1", true, true, "ec2-fips.eu-west-1.api.aws"),
      // In the GovCloud regions, the standard endpoints of EC2 and STS are FIPS endpoints.
      ("us-gov-east-1", true, false, "ec2.us-gov-east-1.amazonaws.com"),
      ("cn-north-1", false, true, "ec2.cn-north-1.api.amazonwebservices.com.cn"),
    ])
  func variants(region: String, isFIPS: Bool, isDualStack: Bool, host: String) async throws {
    let environment = Environment([
      "AWS_USE_FIPS_ENDPOINT": isFIPS ? "True" : "", "AWS_USE_DUALSTACK_ENDPOINT": isDualStack ? "true" : "false",
    ])
    #expect(try await Self.url(region, environment) == "https://\(host)/")
    let config = "[default]\nuse_fips_endpoint = \(isFIPS)\nuse_dualstack_endpoint = \(isDualStack)\n"
    #expect(try await Self.url(region, config: config) == "https://\(host)/")
  }

  @Test("use_dualstack in the entry takes precedence over the environment, and the environment over the profile")
  func dualStack() async throws {
    let variables: Environment = ["AWS_USE_DUALSTACK_ENDPOINT": "false"]
    let config = "[default]\nuse_dualstack_endpoint = true\n"
    #expect(try await Self.url("eu-west-1", variables, config: config) == "https://ec2.eu-west-1.amazonaws.com/")
    for service in ["ec2", "ecs", "sts"] {
      let url = try await Self.url("eu-west-1", variables, options: "use_dualstack=true", service: service)
      #expect(url == "https://\(service).eu-west-1.api.aws/")
    }
  }

  @Test(
    "Each service has its own host name, environment variable and profile setting",
    arguments: [
      ("ecs", "eu-west-1", "ecs.eu-west-1.amazonaws.com", "ecs-fips.eu-west-1.amazonaws.com"),
      ("sts", "cn-north-1", "sts.cn-north-1.amazonaws.com.cn", "sts-fips.cn-north-1.amazonaws.com.cn"),
      ("sts", "us-gov-west-1", "sts.us-gov-west-1.amazonaws.com", "sts.us-gov-west-1.amazonaws.com"),
      ("ecs", "us-gov-west-1", "ecs.us-gov-west-1.amazonaws.com", "ecs-fips.us-gov-west-1.amazonaws.com"),
    ])
  func services(service: String, region: String, host: String, fipsHost: String) async throws {
    #expect(try await Self.url(region, service: service) == "https://\(host)/")
    #expect(try await Self.url(region, ["AWS_USE_FIPS_ENDPOINT": "true"], service: service) == "https://\(fipsHost)/")
    let variables: Environment = [
      "AWS_ENDPOINT_URL_\(service.uppercased())": "http://own:1", "AWS_ENDPOINT_URL_EC2": "invalid",
    ]
    #expect(try await Self.url(region, variables, service: service) == "http://own:1/")
    let config = "[default]\nservices = s\n[services s]\n\(service) =\n  endpoint_url = http://own:2\n"
    #expect(try await Self.url(region, config: config, service: service) == "http://own:2/")
    #expect(try await Self.url(region, ["AWS_ENDPOINT_URL": "http://all:3"], service: service) == "http://all:3/")
  }

  @Test("The option takes precedence over the environment, and the environment over the profile")
  func order() async throws {
    let config =
      "[default]\nservices = local\nendpoint_url = http://profile\n"
      + "[services local]\nec2 =\n  endpoint_url = http://service\n"
    let variables: Environment = ["AWS_ENDPOINT_URL_EC2": "http://ec2:1", "AWS_ENDPOINT_URL": "http://all:2"]
    let ignored: Environment = ["AWS_ENDPOINT_URL": "http://all:2", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS": "true"]
    let option = "endpoint=http://own:9/x"
    #expect(try await Self.url("eu-west-1", variables, options: option, config: config) == "http://own:9/x")
    #expect(try await Self.url("eu-west-1", variables, config: config) == "http://ec2:1/")
    #expect(try await Self.url("eu-west-1", ["AWS_ENDPOINT_URL": "http://all:2"], config: config) == "http://all:2/")
    #expect(try await Self.url("eu-west-1", config: config) == "http://service/")
    #expect(try await Self.url("eu-west-1", config: "[default]\nendpoint_url = http://profile\n") == "http://profile/")
    #expect(try await Self.url("eu-west-1", ignored, config: config) == "https://ec2.eu-west-1.amazonaws.com/")
    #expect(try await Self.url("eu-west-1", ignored, options: "endpoint=http://own") == "http://own/")
  }

  @Test(
    "A custom endpoint is an error if it is invalid or combined with FIPS or dual-stack endpoints",
    arguments: [
      ["AWS_ENDPOINT_URL": "localhost:4566"],
      // `12/canary` is a password, but looks like a port and a path. So an @ is invalid even in the path.
      ["AWS_ENDPOINT_URL": "http://ops:12/canary@l"],
      ["AWS_ENDPOINT_URL": "http://l", "AWS_USE_DUALSTACK_ENDPOINT": "true"],
      ["AWS_ENDPOINT_URL": "http://l", "AWS_USE_FIPS_ENDPOINT": "true"],
    ])
  func invalid(variables: [String: String]) async throws {
    let error = await #expect(throws: DiscoveryError.self) { try await Self.url("eu-west-1", Environment(variables)) }
    #expect(error.map { "\($0)".contains("canary") } == false)
  }

  @Test(
    "A region that is not a lowercase DNS label is invalid", arguments: ["", "EU-west-1", "a.b", "a/b", "-a", "a b"])
  func invalidRegions(name: String) {
    #expect(AWSRegion(name) == nil)
  }

  @Test(
    "A region that does not look like eu-west-1 is probably misspelled",
    arguments: [
      ("eu-west-1", true), ("us-gov-east-1", true), ("eusc-de-east-1", true), ("eu-wset1", false), ("euwest-1", false),
      ("eu-west-1a", false), ("us-west-2-lax-1", false),
    ])
  func misspelledRegions(name: String, isWellFormed: Bool) throws {
    #expect(try #require(AWSRegion(name)).isWellFormed == isWellFormed)
  }
}
