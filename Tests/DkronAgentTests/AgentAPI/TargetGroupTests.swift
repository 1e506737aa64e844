import FoundationEssentials
import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("Targets for Prometheus")
struct TargetGroupTests {
  @Test("A member is a target at the requested port, with its name, status and tags as labels")
  func member() throws {
    let address = try #require(IPAddress("2001:db8::1"))
    let member = Member(name: "a", address: address, port: 8946, tags: ["rack-no": "7", "dc": "x"], status: .failed)
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    let json = try encoder.encode(TargetGroup(member, port: 9100))
    #expect(
      String(decoding: json, as: UTF8.self)
        == #"{"labels":{"__meta_dkron_name":"a","__meta_dkron_status":"failed","__meta_dkron_tag_dc":"x","#
        + #""__meta_dkron_tag_rack_no":"7"},"targets":["[2001:db8::1]:9100"]}"#)
  }
}
