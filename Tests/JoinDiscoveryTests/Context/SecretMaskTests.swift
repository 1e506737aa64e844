import JoinDiscovery
import JoinPrimitives
import LocalSystem
import Testing

@Suite("Masking of secrets in text")
struct SecretMaskTests {
  /// A password with characters that JSON, XML and URLs escape.
  private static let password = #"p"w\d/ &<é😀>%41+z"#

  @Test(
    "A secret is masked no matter how JSON, XML or a URL escapes it",
    arguments: [
      password, #"p\"w\\d/ &<é😀>%41+z"#, #"p\"w\\d\/ &<\u00e9\ud83d\ude00>%41+z"#,
      #"p\u0022w\u005Cd/ \u0026\u003cé😀\u003E%41+z"#, #"p\\\"w\\\\d/ &<é😀>%41+z"#, #"p\x22w\x5cd/ &<é😀>%41+z"#,
      "p&quot;w\\d/ &amp;&lt;é😀&gt;%41+z", "p&#34;w\\d/ &#38;&#x3C;&#xE9;😀&#62;%41+z",
      "p%22w%5Cd%2F%20%26%3C%C3%A9%F0%9F%98%80%3E%2541%2Bz", "p%22w%5cd/+%26%3c%c3%a9%f0%9f%98%80%3e%2541%2bz",
      // Some servers also change the white space or the letter case.
      "p\"w\\d/\n  &<é😀>%41+z", #"P"W\D/ &<é😀>%41+Z"#,
    ])
  func escapes(escaped: String) {
    let mask = SecretMask([Secret(Self.password)])
    #expect(mask.apply(to: "the password '\(escaped)' is wrong") == "the password '<secret>' is wrong")
  }

  @Test(
    "A secret is masked even if its end is cut off",
    arguments: [
      ("wrong: canary…", "wrong: <secret>…"), ("wrong: cana...", "wrong: <secret>..."),
      // White space, plus signs or an incomplete escape may precede the ellipsis.
      ("wrong: canary …", "wrong: <secret> …"), (#"wrong: canary\u00…"#, #"wrong: <secret>\u00…"#),
      ("wrong: canary+…", "wrong: <secret>+…"), ("wrong: canary%2…", "wrong: <secret>%2…"),
      ("wrong: canary&qu...", "wrong: <secret>&qu..."),
      // Without an ellipsis, only parts of at least ten bytes are masked.
      ("wrong: canary-with-many-le", "wrong: <secret>"), ("canary test", "canary test"),
    ])
  func cut(text: String, shown: String) {
    #expect(SecretMask([Secret("canary-with-many-letters")]).apply(to: text) == shown)
  }

  @Test(
    "A secret is masked in base64 and in hexadecimal digits",
    arguments: [
      ("YiM/fj58YQ==", "<secret>=="), ("YiM_fj58YQ", "<secret>"), ("YiM%2Ffj58YQ%3D%3D", "<secret>%3D%3D"),
      // The base64 digits of a secret depend on its offset. These strings encode u:SECRET, ad:SECRET and me:xSECRETx.
      ("dTpiIz9-Pnxh", "dTp<secret>"), ("YWQ6YiM/fj58YQ==", "YWQ6<secret>=="), ("bWU6eGIjP34+fGF4", "bWU6eG<secret>F4"),
      ("62233f7e3e7c61", "<secret>"), ("0x62233F7E3E7C61", "0x<secret>"),
      // The first digits are missing.
      ("33f7e3e7c61", "<secret>"),
    ])
  func encodings(text: String, shown: String) {
    #expect(SecretMask([Secret("b#?~>|a")]).apply(to: "got \(text)") == "got \(shown)")
  }

  @Test(
    "A secret is masked in a JSON body or form that is encoded in base64",
    arguments: [
      ("eyJwYXNzd29yZCI6InBcIndcXGQvICZ4In0=", "eyJwYXNzd29yZCI6In<secret>In0="),
      ("cGFzc3dvcmQ9cCUyMnclNUNkJTJGJTIwJTI2eA==", "cGFzc3dvcmQ9<secret>=="),
    ])
  func encodedEscapes(text: String, shown: String) {
    #expect(SecretMask([Secret(#"p"w\d/ &x"#)]).apply(to: text) == shown)
  }

  @Test("An escape is masked as a whole if one of its bytes belongs to a secret")
  func partOfEscape() {
    // U+20AD has the UTF-8 bytes E2 82 AD. The text contains the first secret up to the byte E2 of `–`, and the second
    // one from the byte AD of `í`. So each of these parts includes a byte of the escape. Long parts are masked like
    // whole secrets.
    let mask = SecretMask([Secret("abcdefghijklmno–"), Secret("íabcdefghijklmno")])
    #expect(mask.apply(to: #"abcdefghijklmno\u20adabcdefghijklmno"#) == "<secret><secret>")
  }

  @Test(
    "A short secret is only masked as a whole word",
    arguments: [("user ab: ab is wrong", "user <secret>: <secret> is wrong"), ("absent", "absent"), ("cab", "cab")])
  func short(text: String, shown: String) {
    #expect(SecretMask([Secret("ab")]).apply(to: text) == shown)
  }

  @Test("The longest of several matching secrets is masked, and empty or blank ones are ignored")
  func several() {
    // In a URL, "+" is a space, so "+ " is blank.
    let mask = SecretMask(["token-1", "token-1-and-more", "", "+ "].map { Secret($0) })
    #expect(mask.apply(to: "token-1-and-more, token-1") == "<secret>, <secret>")
    #expect(mask.apply(to: "a + b") == "a + b")
    #expect(SecretMask([]).apply(to: "é\\n%41") == "é\\n%41")
  }
}
