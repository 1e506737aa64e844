import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("The names of this machine")
struct MachineNamesTests {
  @Test("They come from the host name, the search domains and the lines of /etc/hosts for this machine")
  func names() throws {
    let names = MachineNames.names(
      hostName: "Web-1.example", addresses: [try #require(IPAddress("10.0.0.5"))],
      hostsFile: "127.0.1.1\tweb # old\r\n\n10.0.0.5 Jobs.Example.\n10.0.0.6 other\n#10.0.0.5 former\n",
      resolverFile: "nameserver 10.0.0.2\nsearch corp.example\n")
    #expect(names == ["web-1.example", "web-1", "web-1.corp.example", "web-1.local", "web", "jobs.example"])
  }
}
