/// A decoder or parser that is tested with random input. The process aborts if it crashes or returns a wrong result.
enum FuzzTarget: String, CaseIterable {
  /// UDP packets that a node receives.
  case packet
  /// Messages on TCP streams, complete and in pieces.
  case stream
  /// The label and the encryption of packets and streams.
  case envelope
  /// The compression of memberlist.
  case lzw
  case msgpack
  /// The entries of `--retry-join`.
  case entry
  /// Address templates.
  case template
  /// YAML files: configuration files and kubeconfigs.
  case yaml
  /// Responses of EC2.
  case ec2
  /// Configuration files in JSON.
  case json
  /// Responses of name servers and of multicast DNS.
  case dns
  /// The lists of hosts from programs, web servers and files.
  case hosts
  /// The files of the tools of AWS and Oracle Cloud.
  case ini
  /// Private keys in the formats PEM and OpenSSH.
  case key
  /// Short texts: addresses, durations, dates, URLs, command lines, quoted flags and `resolv.conf`.
  case values

  /// The target that this process tests.
  nonisolated(unsafe) static var selected: FuzzTarget?

  /// Tests the target with one input.
  func test(_ bytes: [UInt8]) {
    switch self {
    case .packet: GossipTargets.testPacket(bytes)
    case .stream: GossipTargets.testStream(bytes)
    case .envelope: EnvelopeTarget.test(bytes)
    case .lzw: GossipTargets.testLZW(bytes)
    case .msgpack: GossipTargets.testMessagePack(bytes)
    case .entry: ConfigurationTargets.testEntry(bytes)
    case .template: ConfigurationTargets.testTemplate(bytes)
    case .yaml: ConfigurationTargets.testYAML(bytes)
    case .ec2: EC2Target.test(bytes)
    case .json: ConfigurationTargets.testJSON(bytes)
    case .dns: LookupTargets.testDNS(bytes)
    case .hosts: LookupTargets.testHostList(bytes)
    case .ini: ConfigurationTargets.testINI(bytes)
    case .key: TextTargets.testKey(bytes)
    case .values: TextTargets.testValues(bytes)
    }
  }
}
