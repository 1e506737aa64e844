import JoinTestKit

extension ConformanceCase {
  static let triton = ConformanceCase(
    name: "triton",
    entry: "provider=triton account=ops url=https://cloudapi.example tag_key=dkron-role tag_value=server "
      + "key_id=\(FakeTriton.keyID) key_material=@file:/key.pem",
    paging: .pageNumberOrOffset,
    // The first line is not part of the key. Tests check that no output contains `canary`.
    files: ["/key.pem": "canary-key\n\((try? Fixture.text("triton/key.pem")) ?? "")"],
    page: { page in
      // As in CloudAPI, the count is that of this page. Only a full page shows that another one may follow.
      let count = "\(page.addresses.count)"
      let headers = [
        (name: "x-resource-count", value: count),
        (name: "x-query-limit", value: page.nextToken == nil ? "1000" : count),
      ]
      return .text(200, headers: headers, "[\(page.addresses.map(FakeTriton.machine).joined(separator: ","))]")
    },
    emptyList: "[]", nullList: "null",
    listWithIncompleteMachines: """
      [null,{},{"name":null,"state":"running","primaryIp":"dhcp","ips":null,"tags":{"dkron-role":"server"}},
      \(FakeTriton.machine("10.0.0.9"))]
      """,
    errorBody: { status, message in
      let codes = [401: "InvalidCredentials", 403: "NotAuthorized", 429: "RequestThrottled", 503: "RequestThrottled"]
      return #"{"code":"\#(codes[status] ?? "InternalError")","message":"\#(message)"}"#
    })
}
