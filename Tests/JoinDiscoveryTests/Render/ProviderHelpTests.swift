import JoinDiscovery
import JoinTestKit
import Testing

@Suite("Provider help and documentation")
struct ProviderHelpTests {
  @Test("The table of providers wraps long summaries")
  func table() {
    #expect(
      ProviderRegistry.test.table == """
        basic  Basic        Finds the pods of Basic. This sentence is so long that the table of all
                            providers has to wrap it.
        dummy  Dummy Cloud  Finds machines of Dummy Cloud by their tag.

        """)
    #expect(ProviderRegistry([]).table.isEmpty)
  }

  @Test("The help contains everything in the declaration")
  func help() {
    // The alias `secret_acccess_key` is misspelled on purpose.
    #expect(
      DummyProvider.declaration.help == """
        dummy: Dummy Cloud
        Finds machines of Dummy Cloud by their tag.

        OPTIONS:
          provider=dummy  (required)
          tag_key=TEXT  (required)
              The key of the tag.
          tag_value=TEXT  (required)
              The value of the tag.
          region=TEXT
              The region.
              Environment: DUMMY_REGION, DUMMY_DEFAULT_REGION.
          addr_type=private_v4|public_v4|private_v6|public_v6|hostname
              Which address to return.
              Default: private_v4.
              Also written: address_type.
          access_key_id=TEXT
              The ID of the key.
              Environment: DUMMY_ACCESS_KEY_ID.
          secret_access_key=SECRET
              The secret key.
              Environment: DUMMY_SECRET.
              Also written: secret_acccess_key.
              A secret: give it as @file:/path or @env:NAME.
          poll=DURATION
              How long to wait between pages.
              Default: 2s.
          insecure=BOOL
              Whether to accept any certificate.
              Default: false.
          zones=LIST
              The zones to search.
              Separate the values with commas; write \\, for a comma within a value.
          endpoint=TEXT
              The URL of the service.
          label_selector=TEXT
              The labels to match.
          tag.NAME=TEXT
              More tags to match, for example tag.role=server.
              Also written: label.NAME.
          subnet=LIST
              The subnets that the address must be in. Default: any.
              Separate the values with commas; write \\, for a comma within a value.
          port=PORT
              The gossip port of the members. Default: the port in the results, if any,
              or join-port.
          max=NUMBER
              The number of addresses after which the lookup ends. Default: all.
          timeout=DURATION
              How long one lookup may take.
              Default: 1m30s.

        RULES:
          access_key_id and secret_access_key go together: give all of them or none.
          endpoint needs region.

        EXAMPLE:
          provider=dummy tag_key=dkron tag_value=server

        """)
  }

  @Test("The Markdown page has a row for each option that is not a common one")
  func markdown() {
    let basic = BasicProvider.declaration
    #expect(
      basic.markdown == """
        # Basic

        \(basic.summary)

        ```sh
        dkron discover 'provider=basic token=@env:BASIC_TOKEN'
        ```

        On a machine that runs Dkron, the command is `dkron-sidecar`.

        | option | value | default | environment | meaning |
        |---|---|---|---|---|
        | `token` | SECRET | | | Required. The token. |

        [Common options](README.md#common-options): `addr_type`, `subnet`, `port`, `max`, `timeout`.

        """)
    let dummy = DummyProvider.declaration.markdown
    #expect(
      dummy.contains(
        "| `addr_type` | `private_v4`, `public_v4`, `private_v6`, `public_v6`, `hostname` | `private_v4` | | Which address to return. "
          + "Also written `address_type`. |"))
    #expect(dummy.contains("- endpoint needs region.\n"))
  }

  @Test(
    "A common option has a row only if it differs from the usual form, and never an empty meaning",
    arguments: [
      ("", [], "1m", nil), ("", ["WAIT"], "1m", "| `1m` | `WAIT` | How long one lookup may take. |"),
      ("", [], "5s", "| `5s` | | How long one lookup may take. |"),
      (" Not at night.", [], "1m", "| `1m` | | Not at night. |"),
    ] as [(String, [String], String, String?)])
  func commonOption(addition: String, environment: [String], defaultValue: String, row: String?) {
    var option = OptionSpec(key: "wait", summary: ProviderDeclaration.timeout.spec.summary + addition)
    option.environment = environment
    option.defaultValue = defaultValue
    let page = ProviderDeclaration(name: "a", title: "A", summary: "A.", options: [option], example: "").markdown
    #expect(page.firstMatch(of: /(?m)^\| `wait` \| TEXT (.*)$/).map { String($0.1) } == row)
  }

  @Test("Special characters in a declaration do not break the Markdown page")
  func markdownEscapes() {
    let declaration = ProviderDeclaration(
      name: "escapes", title: "A|B", summary: "A *star* <b>.",
      options: [OptionSpec(key: "a", summary: "One | two.")], example: "provider=escapes a='x y'")
    for escapedText in [
      #"# A\|B"#, #"A \*star\* \<b\>."#, #"One \| two."#, #"dkron discover 'provider=escapes a='\''x y'\'''"#,
    ] {
      #expect(declaration.markdown.contains(escapedText))
    }
  }
}
