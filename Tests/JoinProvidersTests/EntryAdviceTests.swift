import Testing

@testable import JoinDiscovery

@Suite("Advice about the entries of the built-in providers")
struct EntryAdviceTests {
  private func read(_ text: String, splitsTrailingHosts: Bool = true) -> [CheckedEntry] {
    ProviderLookup().validator.read(text, checking: .values, splitsTrailingHosts: splitsTrailingHosts)
  }

  private static let severalTags =
    "to require several tags, write each as tag.NAME=VALUE, or use one tag that only this cluster has"

  @Test(
    "No remedy or correction drops a filter",
    arguments: [
      ("aws tag_key=role tag_value=server tag_key=project tag_value=p5", severalTags),
      ("gce label_key=a label_value=b label_key=c label_value=d", severalTags),
      ("linode api_token=t tag_name=a tag_name=b", "use one tag that only this cluster has"),
      ("azure subscription_id=s tag_name=a tag_value=b tag_key=c", severalTags),
      ("vsphere tag_name=a tag_name=b", "use one tag that only this cluster has"),
      ("consul service=a tag=b tag=c", "write it once, with commas between its values"),
      ("k8s label_selector=a label_selector=b", "write it once, in quotes, with commas between the conditions"),
      ("aws tag.a=b tag.a=c", "write it once; of several values with commas between them, a machine needs only one"),
      ("aws tag.a=b provider=gce", "write each query as an entry of its own"),
      ("aws tag.a=b tag_key=a tag_value=c", "write it once, as tag.a=VALUE"),
      ("aws asg=a tag_key=b", "give tag_value as well"),
      ("aws service=ecs tag.a=b filter.vpc-id=vpc-1", "write service=ec2"),
      ("k8s service=a tag.b=c", "use either service or tag.NAME, whichever finds only this cluster"),
      ("linode api_token=t tag_name= region=us-east", "give it a value"),
      (
        "aws tag.a=b, 10.1.0.5",
        "write a host as an entry of its own before the query, and a list without spaces after its commas"
      ),
    ])
  func remedy(query: String, remedy: String) {
    let problems = read("provider=\(query)").flatMap(\.problems)
    #expect(problems.map(\.remedy) == [remedy])
    #expect(problems.compactMap(\.corrected) == [])
  }

  @Test(
    "A host that has become a part of a value causes a warning, and the value stays",
    arguments: [
      ("tag.dkron=server,10.1.0.5", "10.1.0.5"), ("tag.dkron=server,agent,[fd00::5]:8946", "[fd00::5]:8946"),
      ("tag.dkron=server,seed.example", "seed.example"), ("tag.dkron=server,seed:8946", "seed:8946"),
      ("tag.dkron=server,node1", "node1"), ("tag.dkron=10.1.0.4,10.1.0.5", "10.1.0.5"),
      ("tag.dkron=server,10.1.0.5 region=eu-west-1", "10.1.0.5"),
      ("filter.instance-type=t3.micro,10.1.0.5", "10.1.0.5"), ("tag.dkron=server,{{GetPrivateIP}}", "{{GetPrivateIP}}"),
    ], [true, false])
  func hostInValue(example: (options: String, host: String), splitsTrailingHosts: Bool) {
    let entries = read("provider=aws \(example.options)", splitsTrailingHosts: splitsTrailingHosts)
    #expect(entries.map { $0.entry?.revealedText } == ["provider=aws \(example.options)"])
    #expect(entries.flatMap(\.problems) == [])
    let messages = entries.flatMap(\.warnings).map(\.message)
    #expect(messages.count == 1 && messages.allSatisfy { $0.hasPrefix("'\(example.host)' after the comma") })
  }

  @Test("A name after the last value is an error in a flag, and causes a warning in a file")
  func nameAfterValue() {
    let entry = "provider=aws tag_key=dkron tag_value=server,seed"
    #expect(read(entry, splitsTrailingHosts: true).map { $0.mistake != nil } == [true])
    #expect(read(entry, splitsTrailingHosts: false).map(\.warnings.count) == [1])
    #expect(read("provider=exec command=/bin/list,a", splitsTrailingHosts: true).map { $0.mistake == nil } == [true])
  }

  @Test(
    "Quoted values, ordinary lists and separate entries cause no warning",
    arguments: [
      #"provider=aws tag.dkron="server,10.1.0.5""#, "provider=aws tag_key=a tag_value='b,c'",
      "provider=aws tag.role=server,agent", "provider=aws tag.role=jobs-server,jobs-agent",
      "provider=aws tag.zone=z1,z2", "provider=aws tag.version=1.2,1.3", #"provider=aws tag.a="b\\,c.example""#,
      "provider=aws tag.a=b regions=eu-west-1,eu-central-1", "provider=aws filter.instance-type=t3.micro,t3.small",
      "provider=aws filter.private-ip-address=10.1.0.4,10.1.0.5", "provider=aws tag_value=a,b tag_key=c",
      "10.1.0.5,provider=aws tag.dkron=server", "provider=aws tag_key=a tag_value=b,10.1.0.5",
      "provider=aws tag.dkron=server\n10.1.0.5", "exec=/bin/list a,10.1.0.5",
    ])
  func noHostInValue(text: String) {
    let entries = read(text)
    #expect(entries.flatMap(\.problems) == [])
    #expect(entries.flatMap(\.warnings) == [])
  }

  @Test("The warning shows no part of a secret")
  func secret() {
    let warnings = read("provider=linode api_token=a,canary.example").flatMap(\.warnings).map(\.description)
    #expect(warnings.count == 1 && !"\(warnings)".contains("canary"))
  }
}
