import Testing

@testable import JoinDiscovery

@Suite("Errors for invalid entries")
struct EntryErrorTests {
  /// An invalid entry and the expected error.
  struct Mistake: Sendable, CustomTestStringConvertible {
    let text: String
    let code: EntryError.Code
    let message: String
    /// The entry as the error shows it. `…` replaces text that may be a secret, for example after a stray quote.
    /// `·` replaces an invisible character.
    let excerpt: String
    let column: Int?
    let corrected: String?

    /// Without an `excerpt`, the error is expected to show the whole text.
    init(
      _ text: String, _ message: String, code: EntryError.Code = .malformed, excerpt: String? = nil,
      column: Int? = nil, corrected: String? = nil
    ) {
      self.text = text
      self.code = code
      self.message = message
      self.excerpt = excerpt ?? text
      self.column = column
      self.corrected = corrected
    }

    var testDescription: String { text }
  }

  private static let syntax = [
    Mistake(
      "provider=dummy label_selector=app=dkron", "the value of label_selector contains '=' and is not quoted",
      column: 34, corrected: #"provider=dummy label_selector="app=dkron""#),
    Mistake(
      "provider=dummy secret_access_key=abc= tag_key=x",
      "the value of secret_access_key contains '=' and is not quoted",
      excerpt: "provider=dummy secret_access_key=<secret> tag_key=x", column: 34,
      corrected: #"provider=dummy secret_access_key="<secret>" tag_key=x"#),
    Mistake(
      "secret_access_key=aVeryLongSecret provider=dummy label_selector=a=b",
      "the value of label_selector contains '=' and is not quoted",
      excerpt: "secret_access_key=<secret> provider=dummy label_selector=a=b", column: 59,
      corrected: #"secret_access_key=<secret> provider=dummy label_selector="a=b""#),
    // Each of the two Japanese characters is two columns wide.
    Mistake(
      "provider=dummy tag_value=日本 label_selector=é=b", "the value of label_selector contains '=' and is not quoted",
      column: 47, corrected: #"provider=dummy tag_value=日本 label_selector="é=b""#),
    Mistake(
      "provider=dummy\ttag_value=x\nlabel_selector=a=b", "the value of label_selector contains '=' and is not quoted",
      excerpt: "provider=dummy tag_value=x label_selector=a=b", column: 44,
      corrected: #"provider=dummy tag_value=x label_selector="a=b""#),
    Mistake(
      #"provider=dummy tag_value=C:\dir"#, "the value of tag_value contains a backslash and is not quoted",
      column: 28, corrected: #"provider=dummy tag_value="C:\\dir""#),
    Mistake(
      "provider=dummy tag_value=it's", "the value of tag_value contains a quote but does not begin with one",
      excerpt: "provider=dummy tag_value=…", column: 26, corrected: #"provider=dummy tag_value="…""#),
    Mistake(
      #"provider=dummy ta"g=x"#, "a key contains a quote or backslash and is not quoted",
      excerpt: "provider=dummy …=…", column: 16),
    Mistake("provider=dummy region=", "region has no value", column: 23),
    Mistake(
      "provider=dummy tag_value= tag_key=x", "tag_value has no value", column: 26,
      corrected: #"provider=dummy tag_value="" tag_key=x"#),
    // The provider has no option `a`, so `a=b` is taken for the value of `region`.
    Mistake(
      "provider=dummy region= a=b", "the value of region contains '=' and is not quoted", column: 25,
      corrected: #"provider=dummy region="a=b""#),
    Mistake("provider=", "provider has no value", column: 10),
    Mistake(
      #"provider=dummy tag_value="\xff""#, "the value of tag_value contains escapes that are not valid UTF-8",
      column: 26),
    Mistake(
      #"provider=dummy tag_value="abc"#, "a quote in the value of tag_value is never closed",
      excerpt: "provider=dummy tag_value=…", column: 26),
    Mistake(
      "provider=dummy tag_value='a'b", "there is text after the closing quote of the value of tag_value",
      excerpt: "provider=dummy tag_value=…", column: 26),
    Mistake(
      "provider=dummy dkron tag_value=x", "the entry contains a word without '='",
      excerpt: "provider=dummy … tag_value=…", column: 16),
    Mistake(
      "provider=dummy tag_key tag_value=x", "the entry contains a word without '='",
      excerpt: "provider=dummy tag_key tag_value=…", column: 16),
    Mistake(
      "{{ GetPrivateIP }} tag_key=x", "the entry contains a word without '='", excerpt: "… … … tag_key=…", column: 1),
    Mistake("provider=dummy =x", "a key is empty", excerpt: "provider=dummy =…", column: 16),
    Mistake(#"provider=dummy ""=x"#, "a key is empty", excerpt: "provider=dummy …=…", column: 16),
    Mistake("provider=dummy tag_key=a tag_key=b", "tag_key is given twice", column: 26),
    Mistake("provider=dummy provider=basic", "provider is given twice", column: 16),
  ]

  private static let providers = [
    Mistake(
      "providr=dummy tag_key=x", "the entry has 'providr' instead of provider", code: .missingKey, column: 1,
      corrected: "provider=dummy tag_key=x"),
    Mistake(
      "tag_key=x tag_value=y", "the entry has keys and values but no provider", code: .missingKey,
      excerpt: "tag_key=… tag_value=…", column: 1),
    Mistake(
      #"x="a provider=b""#, "the entry has keys and values but no provider", code: .missingKey, excerpt: "x=…",
      column: 1),
    Mistake(
      #"provider="" tag_key=x"#, "provider is empty", code: .missingKey, excerpt: #"provider="" tag_key=…"#,
      column: 10),
  ]

  private static let hosts = [
    Mistake("srv+_dkron._tcp.example", "an entry cannot begin with srv+"),
    Mistake("0.0.0.0", "0.0.0.0 is not the address of a machine", column: 1),
    Mistake("[ff02::1]:8946", "ff02::1 is not the address of a machine", column: 1),
    Mistake("10.0.0.256", "'10.0.0.256' is not a valid IP address", column: 1),
    Mistake("db.example:99999", "'99999' is not a port from 1 to 65535", column: 12),
    Mistake("db.example:", "the port after the colon is missing", column: 12),
    Mistake("[2001:db8::1", "the closing bracket of the IPv6 address is missing", column: 1),
    Mistake("10.0.0.5 10.0.0.6", "the entry contains several hosts", corrected: "10.0.0.5,10.0.0.6"),
    // `EntryList` splits hosts at commas, except in a text that is a JSON array, so this entry comes from one.
    Mistake("10.0.0.5,10.0.0.6", "the entry contains several hosts"),
    Mistake("2001:db8::1:8946", "an IPv6 address with a port needs brackets", corrected: "[2001:db8::1]:8946"),
    Mistake(
      "http://db.example:8946/x", "the entry is a URL, not a host", excerpt: "http://db.example:8946/…", column: 1,
      corrected: "db.example:8946"),
    Mistake(
      "admin:hunter2@db.example:8946", "a host cannot have a user name or password",
      excerpt: "<secret>@db.example:8946", column: 1),
    Mistake(
      "admin:hunter$2@db.example", "a host cannot have a user name or password", excerpt: "<secret>@db.example",
      column: 1),
    Mistake("@env:HOST", "the entry is a reference, not a host", column: 1),
    Mistake("provider: dummy tag_key: x", "the entry is neither a host nor key=value pairs", excerpt: "…"),
    Mistake("${SEED}:8946", "the placeholder in ${SEED}:8946 was not filled in", column: 1),
    Mistake("$SEED", "the placeholder in $SEED was not filled in", column: 1),
    Mistake("<address>:8946", "the placeholder in <address>:8946 was not filled in", column: 1),
    Mistake(" \t\n", "the entry is empty", excerpt: ""),
  ]

  private static let templates = [
    Mistake("{{ GetPrivateIP", "a template is opened with {{ and never closed", code: .badTemplate),
    Mistake(
      "provider=dummy tag_key={{ .Values.key }}", "the placeholder {{ .Values.key }} was not filled in",
      code: .badTemplate, excerpt: "provider=dummy tag_key=… … …"),
  ]

  private static let typography = [
    Mistake(
      "provider=dummy tag_key=“a b”", "“ is a typographic quote", excerpt: "provider=dummy tag_key=… …", column: 24,
      corrected: #"provider=dummy tag_key="a b""#),
    Mistake(
      "provider=dummy\u{A0}tag_key=a", "the entry contains the special space U+00A0", excerpt: "provider=…",
      column: 10, corrected: "provider=dummy tag_key=a"),
    Mistake("‘10.0.0.5’", "‘ is a typographic quote", column: 1, corrected: "10.0.0.5"),
    Mistake(
      "10.0.0.5\u{200B}", "the entry contains the invisible character U+200B", excerpt: "10.0.0.5·", column: 9,
      corrected: "10.0.0.5"),
  ]

  @Test(
    "An error contains the entry and, if possible, the column of the mistake and a corrected entry",
    arguments: syntax + providers + hosts + templates + typography)
  func mistakes(expected: Mistake) throws {
    let error = try #require(throws: EntryError.self) { try JoinEntry.parse(expected.text, using: .test) }
    #expect(error.code == expected.code)
    #expect(error.message == expected.message)
    #expect(error.excerpt ?? "" == expected.excerpt)
    #expect(error.column == expected.column)
    #expect(error.corrected == expected.corrected)
    #expect(!error.remedy.isEmpty)
    // A correction with several hosts is a list of entries, which `JoinEntry` cannot parse.
    if let corrected = error.corrected, !corrected.contains("…"), expected.message != "the entry contains several hosts"
    {
      #expect(throws: Never.self) { try JoinEntry.parse(corrected, using: .test) }
    }
  }

  @Test(
    "An unknown escape is corrected with a second backslash",
    arguments: [
      (#"a\qb"#, 28), (#"it\'s"#, 29), (#"\x4"#, 27), (#"\477"#, 27), (#"\ud800"#, 27), (#"\U00110000"#, 27),
    ])
  func unknownEscapes(value: String, column: Int) throws {
    let text = "provider=dummy tag_value=\"\(value)\""
    let error = try #require(throws: EntryError.self) { try JoinEntry.parse(text, using: .test) }
    #expect(error.message == "the value of tag_value contains an unknown escape")
    #expect(error.excerpt == text)
    #expect(error.column == column)
    #expect(error.corrected == text.replacing(#"\"#, with: #"\\"#))
  }

  @Test("The description of an error has a caret under the mistake")
  func description() throws {
    let error = try #require(throws: EntryError.self) {
      try JoinEntry.parse("provider=dummy label_selector=app=dkron", using: .test)
    }
    #expect(
      error.description == """
        the value of label_selector contains '=' and is not quoted; put the value in quotes
            provider=dummy label_selector=app=dkron
                                             ^
            corrected: provider=dummy label_selector="app=dkron"
        """)
  }

  @Test("A long entry is cut so that the caret stays visible")
  func longEntry() throws {
    let filler = String(repeating: "x", count: 400)
    let error = try #require(throws: EntryError.self) {
      try JoinEntry.parse("provider=dummy tag_value=\(filler) label_selector=a=b region=\(filler)", using: .test)
    }
    let excerpt = try #require(error.excerpt)
    let column = try #require(error.column)
    // 100 characters between two ellipses.
    #expect(excerpt.count <= 102)
    #expect(excerpt.hasPrefix("…") && excerpt.hasSuffix("…"))
    #expect(Array(excerpt)[column - 1] == "=")
    #expect(excerpt.contains("label_selector=a=b"))
  }

  @Test("An entry of more than 16 KiB is refused and not shown")
  func tooLong() throws {
    let filler = String(repeating: "x", count: JoinEntry.sizeLimit)
    let text = "provider=dummy tag_value=\(filler)"
    let fields = [(key: "provider", value: MappingValue.text("dummy")), (key: "tag_value", value: .text(filler))]
    for createEntry in [{ try JoinEntry.parse(text) }, { try JoinEntry(mapping: fields) }] {
      let error = try #require(throws: EntryError.self) { try createEntry() }
      #expect(error.message == "the entry has 16409 bytes, but only 16384 are allowed")
    }
    #expect(RedactedEntry(text, using: .test).text == "<an entry of 16409 bytes>")
  }
}
