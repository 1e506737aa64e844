/// The networks that RFCs reserve, as go-sockaddr lists them.
enum ReservedNetworks {
  /// The networks by the number of the RFC.
  static let all: [UInt: [SubnetAddress]] = [
    919: "255.255.255.255/32",
    1112: "224.0.0.0/4",
    1122: "0.0.0.0/8 127.0.0.0/8",
    1918: "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16",
    2544: "198.18.0.0/15",
    // RFC 2765 and 4038 reserve only ::ffff:0:0/96, for IPv4-mapped addresses. Interfaces never have such addresses.
    2765: "",
    2928: "2001::/16",
    3056: "2002::/16",
    3068: "192.88.99.0/24 2002:c058:6301::/120",
    3171: "224.0.0.0/4",
    3330: """
    0.0.0.0/8 10.0.0.0/8 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.2.0/24 192.88.99.0/24 192.168.0.0/16 \
    198.18.0.0/15 224.0.0.0/4 240.0.0.0/4
    """,
    3849: "2001:db8::/32",
    3927: "169.254.0.0/16",
    4038: "",
    4193: "fc00::/7",
    4291: "::/96 fe80::/10 fec0::/10 ff00::/8",
    4380: "2001::/32",
    4773: "2001::/23",
    4843: "2001:10::/28",
    5180: "2001:200::/48",
    5735: "192.0.2.0/24 198.51.100.0/24 203.0.113.0/24 198.18.0.0/15",
    5737: "192.0.2.0/24 198.51.100.0/24 203.0.113.0/24",
    6052: "64:ff9b::/96",
    6333: "192.0.0.0/29",
    6598: "100.64.0.0/10",
    6666: "100::/64",
    6890: """
    0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 \
    192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 240.0.0.0/4 \
    ::1/128 ::/128 64:ff9b::/96 100::/64 2001::/16 2002::/16 fc00::/7 fe80::/10
    """,
    7335: "192.0.0.0/29",
    notForwardable: """
    0.0.0.0/8 127.0.0.0/8 169.254.0.0/16 192.0.0.0/24 192.0.2.0/24 198.51.100.0/24 203.0.113.0/24 240.0.0.0/4 \
    ::1/128 ::/128 2001:db8::/32 2001:10::/28 fe80::/10
    """,
  ].mapValues { $0.split(separator: " ").compactMap { SubnetAddress(String($0)) } }

  /// The number under which go-sockaddr lists the networks that routers do not forward. There is no such RFC.
  private static let notForwardable: UInt = 4_294_967_295

  /// Returns whether routers forward packets to the address.
  static func isForwardable(_ address: SubnetAddress) -> Bool { !isInNetwork(ofRFC: notForwardable, address) }

  /// Returns whether go-sockaddr counts the address as private, which means: in a network of RFC 6890.
  static func isPrivate(_ address: SubnetAddress) -> Bool { isInNetwork(ofRFC: 6890, address) }

  private static func isInNetwork(ofRFC number: UInt, _ address: SubnetAddress) -> Bool {
    all[number]?.contains { $0.contains(address) } ?? false
  }
}
