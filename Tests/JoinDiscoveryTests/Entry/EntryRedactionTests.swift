import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("Entry redaction")
struct EntryRedactionTests {
  @Test(
    "A redacted entry shows only values that cannot be secrets",
    arguments: [
      // `<secret>` replaces the value of a secret option, or a user and password. `…` replaces other possible secrets.
      ("provider=dummy tag_key=a secret_access_key=\(canary)", "provider=dummy tag_key=a secret_access_key=<secret>"),
      ("provider=dummy secret_acccess_key=\(canary)", "provider=dummy secret_acccess_key=<secret>"),
      ("provider=dummy secret_acess_key=\(canary)", "provider=dummy secret_acess_key=<secret>"),
      ("provider=dummy sekrit=\(canary) region=r", "provider=dummy sekrit=… region=r"),
      ("provider=dummy \(canary)=x", "provider=dummy …=…"),
      ("provider=dummy 'a \(canary)'=x", "provider=dummy …=…"),
      ("provider=dumym tag_key=\(canary)", "provider=dumym tag_key=…"),
      ("provider=\(canary)! tag_key=\(canary)", "provider=… tag_key=…"),
      ("providr=dummy secret_access_key=\(canary) region=r", "providr=dummy secret_access_key=<secret> region=r"),
      ("tag_key=\(canary) password=\(canary)", "tag_key=… password=…"),
      ("provider=dummy tag_value=secret_access_key=\(canary)", "provider=dummy tag_value=…"),
      ("provider=dummy tag_value=\"password=\(canary)\"", "provider=dummy tag_value=…"),
      (
        "provider=dummy endpoint=http://me:\(canary)@proxy:3128/", "provider=dummy endpoint=http://<secret>@proxy:3128/"
      ),
      ("provider=dummy endpoint=http://me:\(canary)?@proxy/", "provider=dummy endpoint=http://…"),
      (
        "provider=dummy endpoint=http://a.example/?me@b&\(canary)", "provider=dummy endpoint=http://…"
      ),
      ("provider=dummy endpoint=https://a/?sig=\(canary)", "provider=dummy endpoint=https://a/…"),
      ("provider=dummy endpoint=a.example/?sig=\(canary)", "provider=dummy endpoint=a.example/…"),
      ("provider=dummy tag_value=web-?", "provider=dummy tag_value=web-?"),
      ("provider=dummy tag_value=me@example.com", "provider=dummy tag_value=me@example.com"),
      ("provider=dummy tag.role=x label.zone=y", "provider=dummy tag.role=x label.zone=y"),
      (
        "provider=dummy secret_access_key=@file:/run/secrets/x", "provider=dummy secret_access_key=@file:/run/secrets/x"
      ),
      ("provider=dummy secret_access_key=@@file:\(canary)", "provider=dummy secret_access_key=<secret>"),
      ("provider=dummy secret_access_key=@\(canary)", "provider=dummy secret_access_key=<secret>"),
      ("provider=dummy tag_kye=a", "provider=dummy tag_kye=a"),
      ("provider=dummy pass=\(canary) tag_secret=\(canary)", "provider=dummy pass=… tag_secret=…"),
      (
        "provider=dummy secret_access_key=\"\(canary) \(canary)\" region=r",
        "provider=dummy secret_access_key=<secret> region=r"
      ),
      ("provider=dummy secret_access_key='' region=r", "provider=dummy secret_access_key='' region=r"),
      // If the syntax is invalid, any value may be part of the secret.
      ("provider=dummy secret_access_key=\"\(canary)", "provider=dummy secret_access_key=<secret>"),
      ("provider=dummy secret_access_key='\(canary)'\(canary)", "provider=dummy secret_access_key=<secret>"),
      ("provider=dummy secret_access_key=\(canary)=\(canary)", "provider=dummy secret_access_key=<secret>"),
      ("provider=dummy secret_access_key= \(canary)=\(canary)", "provider=dummy secret_access_key= <secret>"),
      (
        "provider=dummy secret_access_key=ab \(canary) tag_key=x",
        "provider=dummy secret_access_key=<secret> … tag_key=…"
      ),
      (
        "provider=dummy secret_access_key=it's \(canary) tag_key=\(canary)'",
        "provider=dummy secret_access_key=<secret> … tag_key=…"
      ),
      ("provider=dummy tag_value='a secret_access_key=\(canary) tag_key=' b'", "provider=dummy tag_value=… …"),
      (
        "provider=dummy secret_access_key=\\\"a tag_key=\(canary)\\\"",
        "provider=dummy secret_access_key=<secret> tag_key=…"
      ),
      ("provider=dummy secret_access_key=\"a\\q\(canary)\"", "provider=dummy secret_access_key=<secret>"),
      ("provider=dummy secret_access_key=\"<secret>\"\(canary)", "provider=dummy secret_access_key=<secret>"),
      ("provider=dummy \"\(canary)\"", "provider=dummy …"),
      ("provider=dummy =\(canary)", "provider=dummy =…"),
      ("'\(canary)' '\(canary)'", "… …"),
      ("{{ x password=\(canary)", "… … password=…"),
      ("password: \(canary) provider: dummy", "…"),
      // Hosts, URLs and address templates.
      ("admin:\(canary)@db.example:8946", "<secret>@db.example:8946"),
      ("https://admin:\(canary)@db.example/", "https://<secret>@db.example/"),
      // The "=" makes this a cloud query, not a URL.
      ("https://db.example/?token=\(canary)", "…=…"),
      ("admin:\(canary)@{{ GetPrivateIP }}", "<secret>@{{ GetPrivateIP }}"),
      ("10.0.0.5:8946", "10.0.0.5:8946"),
      ("10.0.0.5, 10.0.0.6", "10.0.0.5, 10.0.0.6"),
      ("{{ GetPrivateIP }}:8946", "{{ GetPrivateIP }}:8946"),
      ("db\u{1B}[31m.example", "db·[31m.example"),
    ])
  func shownText(text: String, shown: String) {
    #expect(RedactedEntry(text, using: .test).text == shown)
    expectNoSecret(in: text)
  }

  /// Checks that neither the entry nor its errors show the secret when printed.
  private func expectNoSecret(in text: String) {
    var outputs = [RedactedEntry(text, using: .test).text]
    do throws(EntryError) {
      let entry = try JoinEntry.parse(text, using: .test)
      outputs += [entry.redacted(using: .test), "\(entry)", String(reflecting: entry), "\(entry.kind)"]
      outputs += [Self.dumped(entry), Self.dumped(entry.pairs)]
      let validator = EntryValidator(registry: .test, environment: [:], files: InMemoryFiles())
      outputs += validator.problems(in: entry).map(\.description)
    } catch {
      outputs += [error.description, Self.dumped(error)]
    }
    for output in outputs { #expect(!output.contains(canary), "the entry is \(text)") }
  }

  private static func dumped(_ value: Any) -> String {
    var output = ""
    dump(value, to: &output)
    return output
  }

  @Test("A secret stays hidden if any character outside it is missing, doubled or replaced")
  func typingErrors() throws {
    let entries = [
      "provider=dummy tag_key=a secret_access_key=\(canary) region=r",
      "provider=dummy secret_access_key='\(canary)' tag_key='a'",
      "provider=dummy secret_access_key=\"\(canary)\" access_key_id=\"a\"",
    ]
    for entry in entries {
      let secret = try #require(entry.firstRange(of: canary))
      for index in LongTests.sample(entry.indices, step: 5) where !secret.contains(index) {
        let doubled = String(repeating: entry[index], count: 2)
        for replacement in ["", doubled, "'", "\"", " ", "=", "\\", "x"] {
          var misspelled = entry
          misspelled.replaceSubrange(index...index, with: replacement)
          expectNoSecret(in: misspelled)
        }
      }
    }
  }

  @Test("The canonical form of an entry shows secrets only in revealedText")
  func canonicalForm() throws {
    let entry = try JoinEntry.parse("provider = dummy  secret_access_key='\(canary)' tag_value='a b'")
    #expect(entry.redacted(using: .test) == #"provider=dummy secret_access_key=<secret> tag_value="a b""#)
    #expect(entry.description == "provider=dummy secret_access_key=… tag_value=…")
    #expect(entry.revealedText == #"provider=dummy secret_access_key=\#(canary) tag_value="a b""#)
  }

  @Test("Printing a mapping that describes a cloud query does not show its values")
  func mappings() throws {
    let value = MappingValue.mapping([(key: "token", value: .text(canary)), (key: "list", value: .list([canary]))])
    for output in ["\(value)", String(reflecting: value), Self.dumped(value)] { #expect(!output.contains(canary)) }
  }
}
