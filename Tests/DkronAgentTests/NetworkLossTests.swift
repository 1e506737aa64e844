import LocalSystem
import Testing

@testable import DkronAgent

@Suite("When a sidecar has lost its network")
struct NetworkLossTests {
  private static let loopback: NetworkInterface = .init(name: "lo", flags: [.up, .loopback], addresses: [])
  private static let tunnels: [String] = [
    "tunl0", "gre0", "gretap0", "erspan0", "ip_vti0", "ip6_vti0", "sit0", "ip6tnl0", "ip6gre0",
  ]

  /// Each character stands for 10 s: an interface, only the program, nothing, or a failed list; a warning or the exit.
  @Test(
    "It ends after 30 s without an interface and without its program, if it has had an interface",
    arguments: [
      ("i----", ".w..x"), ("--i----", "...w..x"), ("-------", "......."), ("pp-----", "......."),
      ("ipppppp", "......."), ("ipppp----", ".....w..x"), ("i---i----", ".w...w..x"), ("i---p----", ".w...w..x"),
      ("i??????", "......."), ("?------", "......."), ("i--???-", ".w....x"),
    ])
  func decision(story: String, expected: String) throws {
    let events: [Character: NetworkLoss.Event] = [
      "i": .interfaceFound, "p": .programFound, "-": .nothingFound, "?": .listFailed,
    ]
    var loss = NetworkLoss()
    var actions = ""
    for (step, character) in story.enumerated() {
      let action = loss.handle(try #require(events[character]), now: .seconds(step * 10))
      actions += action.map { $0 == .warn ? "w" : "x" } ?? "."
    }
    #expect(actions == expected)
  }

  @Test(
    "An interface counts while it is down and has no address, unless it is a fallback tunnel",
    arguments: [
      ([], false, .nothingFound), (tunnels, false, .nothingFound), (tunnels, true, .programFound),
      (["eth0"], false, .interfaceFound), (tunnels + ["eth0"], true, .interfaceFound),
      (["tun0"], false, .interfaceFound), (["gre1"], false, .interfaceFound), (nil, false, .listFailed),
    ] as [([String]?, Bool, NetworkLoss.Event)])
  func event(names: [String]?, isProgramPresent: Bool, expected: NetworkLoss.Event) {
    let interfaces = names.map { [Self.loopback] + $0.map { NetworkInterface(name: $0, flags: [], addresses: []) } }
    #expect(NetworkLoss.Event(interfaces: interfaces, isProgramPresent: isProgramPresent) == expected)
  }
}
