import JoinTestKit

extension ConformanceCase {
  static let exampleCloud = ConformanceCase(
    name: "example", entry: "provider=example tag.role=web token=canary-token-0123456789",
    paging: .pageNumberOrOffset,
    page: { page in
      let machines = page.addresses.map(machine).joined(separator: ",")
      return .text(200, #"{"machines":[\#(machines)],"pages":\#(page.total)}"#)
    },
    emptyList: #"{"machines":[],"pages":0}"#,
    listWithIncompleteMachines: """
      {"machines":[{"name":"new","state":"running","tags":{"role":"web"},"addresses":null},
      \(machine("10.0.0.9"))],"pages":1}
      """)

  private static func machine(_ address: String) -> String {
    #"{"name":"web","state":"running","tags":{"role":"web"},"addresses":["203.0.113.7","\#(address)"]}"#
  }
}
