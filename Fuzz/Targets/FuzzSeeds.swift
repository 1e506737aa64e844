import JoinTestKit

/// The seed inputs of all targets: packets that were captured from Serf agents, and strings as operators write them.
enum FuzzSeeds {
  private static let packets = [
    CapturedPackets.gossip, CapturedPackets.ping, CapturedPackets.ackWithAlive, CapturedPackets.suspectProbe,
    CapturedPackets.query, CapturedPackets.relayedAck, CapturedPackets.pruneIntent, CapturedPackets.innerPing,
    CapturedPackets.suspect, CapturedPackets.joinIntent, CapturedPackets.nack, CapturedPackets.relayedPingAck,
  ]
  private static let streams = [
    CapturedPackets.pushPullRequest, CapturedPackets.pushPullReply, CapturedPackets.streamPing,
  ]
  private static let entries = [
    "10.0.0.5", "[fd00::5%eth0]:8946,10.0.0.6:1", "{{ GetPrivateIP }}", "node.example.com:8946",
    "provider=aws tag_key=dkron tag_value='a b' addr_type=public_v4",
    #"provider="aws" secret_access_key="q\"uo\x41\u00e9te" access_key_id=@env:KEY tag.zone=a\,b,c timeout=10s"#,
    "provider=digitalocean api_token=@@literal",
    #"["10.0.0.5", "provider=aws tag_key=x tag_value=\"y\""]"#,
  ]
  private static let yamlFiles = [
    "node-name: a\nretry-join:\n  - provider=aws tag_key=x\n  - {provider: gce}\ntags: {a: b}\n",
    "a: &x {k: [1, 'two', \"th\\u0072ee\"]}\nb:\n  <<: *x\n  c: |\n    text\n    more\n",
  ]
  private static let jsonFiles: [String] = [
    #"{"node-name": "a\u00e9\ud83d\ude00", "retry-max": 3, "retry-interval": "1m", "tags": {"a": null, "b": -1.5e3}}"#,
    #"{"retry-join": ["10.0.0.5", {"provider": "aws", "tag_key": "x", "tag_value": true}], "bind-addr": ":8946"}"#,
  ]
  private static let hostLists: [String] = [
    "10.0.0.5, a.example:8946 # b\r\n[fd00::5%eth0]:1\n", #"[{"host": "10.0.0.5", "port": 1, "name": "a"}, "b"]"#,
    #"{"data": [{"address": "::1"}]}"#, "- targets: [10.0.0.5:1]\n",
  ]
  private static let values: [String] = [
    "[fd00::5%eth0]:8946", "1h2m3.5s", "Sun, 06 Nov 1994 08:49:37 GMT", "2026-01-02T03:04:05.6+01:00", "10.0.0.0/8",
    "https://a:b@c.example:1/d%20e?f#g", #"a 'b c' "d\"e""#, #""a","b""c""#,
    "nameserver ::1\nsearch a b\noptions ndots:2",
  ]
  /// A response with the records PTR, SRV and A of a service instance.
  private static let response: [UInt8] = hex(
    """
    0000 8400 0001 0003 0000 0000  06 5f646b726f6e 04 5f756470 05 6c6f63616c 00 000c 0001
    c00c 000c 0001 00000078 0004 01 61 c00c
    c02f 0021 0001 00000078 000a 0000 0000 22f2 01 68 c018
    c045 0001 0001 00000078 0004 0a000005
    """)
  /// The content of OpenSSH key files with numbers that are far too short.
  private static let keys: [[UInt8]] = [("ssh-rsa", 6), ("ssh-ed25519", 2), ("ecdsa-sha2-nistp256", 3)].map {
    type, count in
    func string(_ bytes: some Collection<UInt8>) -> [UInt8] { [0, 0, 0, UInt8(bytes.count)] + bytes }
    let numbers: [UInt8] = (0..<count).flatMap { string([UInt8($0 * 2 + 3)]) }
    let fields: [[UInt8]] = [
      Array("openssh-key-v1\0".utf8), string("none".utf8), string("none".utf8), string([]), [0, 0, 0, 1], string([]),
      string([UInt8](repeating: 1, count: 8) + string(type.utf8) + numbers),
    ]
    return fields.flatMap(\.self)
  }

  static func seeds(of target: FuzzTarget) -> [[UInt8]] {
    switch target {
    case .packet: packets
    case .stream: streams
    case .envelope: packets.map { [244, 3] + Array("lab".utf8) + $0 } + streams
    case .lzw: [CapturedPackets.compressedAck, CapturedPackets.uncompressedAck]
    case .msgpack: packets.map { Array($0.dropFirst()) }
    case .entry: entries.map { Array($0.utf8) }
    case .template: ["{{ GetPrivateIP }}:8946", "{{GetPrivateIP}}", "a{{ x }}"].map { Array($0.utf8) }
    case .yaml: yamlFiles.map { Array($0.utf8) }
    case .ec2: []
    case .json: jsonFiles.map { Array($0.utf8) }
    case .dns: [response]
    case .hosts: (hostLists + savedLists).map { Array($0.utf8) }
    case .ini: [Array("; a\r\n[profile a]\r\nkey = b\r\nec2 =\n  endpoint_url = c\n[b]\nkey = d\n  e\n".utf8)]
    case .key: keys
    case .values: values.map { Array($0.utf8) }
    }
  }

  private static let savedLists: [String] = [
    "Servers\nName;IP;Port\n\"a;b\";10.0.0.1/24;1\n", "127.0.0.1 localhost\n10.0.0.1\ta b // c\n",
    "[a]\nb[01:03:2] ansible_host='10.0.0.1'\n[c:children]\na\n",
    "all:\n  children:\n    a:\n      hosts: {b: ~}\n---\n",
    "/* a */[ {\"Host\": \"a.\"} # b\n]",
  ]
}
