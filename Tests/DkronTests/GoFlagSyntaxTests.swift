import Testing

@testable import dkron

@Suite("Flags in Go syntax")
struct GoFlagSyntaxTests {
  static let rows: [([String], [String])] = [
    ([], []),
    (["agent", "-retry-join", "10.0.0.1"], ["agent", "--retry-join", "10.0.0.1"]),
    (["agent", "-retry-join=10.0.0.1"], ["agent", "--retry-join=10.0.0.1"]),
    (["agent", "--retry-join=provider=aws tag_key=a"], ["agent", "--retry-join=provider=aws tag_key=a"]),
    (["agent", "--retry-join", "-server"], ["agent", "--retry-join", "--unused-flag=server"]),
    (["agent", "--retry-max", "-1"], ["agent", "--retry-max=-1"]),
    (["agent", "--encrypt", "-enable-prometheus="], ["agent", "--encrypt", "--enable-prometheus", ""]),
    (["agent", "--node-name", "--"], ["agent", "--node-name", "--"]),
    (["agent", "--node-name", "agent", "-server"], ["agent", "--node-name", "agent", "--unused-flag=server"]),
    (["agent", "--enable-prometheus"], ["agent", "--enable-prometheus=true"]),
    (["agent", "-enable-prometheus=false"], ["agent", "--enable-prometheus=false"]),
    (
      ["agent", "--server=false", "--ui", "false", "-kubernetes"],
      ["agent", "--unused-flag=server=false", "--unused-flag=ui", "--unused-flag=kubernetes"]
    ),
    (
      ["agent", "--mail-password", "x", "-mail-port=1"],
      ["agent", "--unused-flag=mail-password", "--unused-flag=mail-port"]
    ),
    (["agent", "--node-name=", "--retry-join", ""], ["agent", "--node-name", "", "--retry-join", ""]),
    (["discover", "--server"], ["discover", "--server"]),
    (["discover", "-json", "-timeout", "5s", "10.0.0.1"], ["discover", "--json", "--timeout", "5s", "10.0.0.1"]),
    (["discover", "--json=true"], ["discover", "--json"]),
    (["discover", "--json=false"], ["discover"]),
    (["agent", "-h"], ["agent", "-h"]),
    (["agent", "-help"], ["agent", "--help"]),
    (["agent", "-unknown", "--also-unknown=x", "---server"], ["agent", "--unknown", "--also-unknown=x", "---server"]),
    (
      ["agent", "--encrypt KEY", "-retry-join provider=aws a=b"],
      ["agent", "--encrypt=KEY", "--retry-join=provider=aws a=b"]
    ),
    (
      ["agent", #""--retry-join=10.0.0.1""#, "--enable-prometheus", "true"],
      ["agent", "--retry-join=10.0.0.1", "--enable-prometheus=true"]
    ),
    (
      ["agent", #"--server  --retry-join="provider=aws a=b" -encrypt K --tag=note=a b"#],
      ["agent", "--unused-flag=server", #"--retry-join="provider=aws a=b""#, "--encrypt=K", "--tag=note=a b"]
    ),
    (["agent", "--server --retry-jion=x"], ["agent", "--unused-flag=server", "--retry-jion=x"]),
    (["agent", "--config", "-retry"], ["agent", "--config=-retry"]),
    (["-config", "a.yml", "agent", "-server"], ["agent", "--config", "a.yml", "--unused-flag=server"]),
    (["validate", "--", "-retry-join", "-server"], ["validate", "--", "-retry-join", "-server"]),
    (["agent", "-"], ["agent", "-"]),
    (["agent", "--node-name", "-"], ["agent", "--node-name", "-"]),
  ]

  @Test("Arguments are converted to the syntax of ArgumentParser", arguments: rows)
  func normalize(_ input: [String], output: [String]) {
    #expect(GoFlagSyntax.normalize(input) == output)
  }

  @Test("The error for a misspelled or former flag suggests the current one")
  func misspellings() {
    let arguments = [
      "agent", "--bind=10.0.0.1", "-backend-machine=x", "--retry-jion", "a", "--nonsense", "--", "--node=1",
    ]
    #expect(
      GoFlagSyntax.misspellings(in: GoFlagSyntax.normalize(arguments)) == [
        "unknown flag --bind; did you mean --bind-addr?", "unknown flag --retry-jion; did you mean --retry-join?",
      ])
  }
}
