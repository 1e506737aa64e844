// Written against the products JoinDiscovery and RetryJoin of 3f4969f: the declarations that scripts/check-api cannot
// guard. They are members of types that are aliases now, or have an accepted difference.
import JoinDiscovery
import JoinPrimitives
import NameResolution
import RetryJoin

var request = HTTPRequest(
  method: "PUT", url: "http://a", headers: [("A", "b")], body: [1], deadline: .seconds(1), connectDeadline: .seconds(2),
  bodyLimit: 3, bypassesProxy: true, tls: TLSOptions(), proxy: ProxyOverride(url: Secret("http://b"), source: "test"))
request.deadline *= 2
request.connectDeadline *= 2
request.bodyLimit *= 2
print(request.deadline, request.connectDeadline, request.bodyLimit, request.proxy?.source ?? "")
print(request.header("a") ?? "", HTTPResponse(status: 200, headers: [("C", "d")], body: HTTPBody([])).header("c") ?? "")

var addresses = OwnAddresses(bound: nil, advertised: nil, interfaces: [])
addresses.bound = HostPort(.anyV4, port: 1)
addresses.advertised = HostPort(.loopbackV4, port: 2)
addresses.interfaces = [.loopbackV4]
var node = LocalNode(joinPort: 1, addresses: OwnAddresses())
node.addresses = addresses
print((1...3).map { node.addresses.contains(.loopbackV4, port: $0) })

print(Environment(["A": "b"]).variables, try await SystemResolver().addresses(of: "10.0.0.5", deadline: .seconds(60)))
