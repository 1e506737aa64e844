import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("Entry validation")
struct EntryValidatorTests {
  private let files = InMemoryFiles(["/run/key": "\(canary)\n", "/run/poll": "soon\n"])

  private func problems(_ text: String, _ environment: Environment = [:]) throws -> [EntryError] {
    let validator = EntryValidator(registry: .test, environment: environment, files: files)
    return validator.problems(in: try JoinEntry.parse(text, using: .test))
  }

  private static let validEntry = "provider=dummy tag_key=a tag_value=b"

  @Test(
    "A valid entry has no problems",
    arguments: [
      validEntry, "provider=dummy tag_key=@@a tag_value=\"\"", "\(validEntry) addr_type=public_v6",
      "\(validEntry) address_type=public_v4", "\(validEntry) access_key_id=k secret_access_key=s",
      // secret_acccess_key, with three c, is an alias of secret_access_key.
      "\(validEntry) access_key_id=k secret_acccess_key=@file:/run/key",
      "\(validEntry) poll=1m30s insecure=T zones=a,b tag.x=y label.z=w timeout=5s",
      "\(validEntry) region=r endpoint=https://x",
      "\(validEntry) region=\"\" addr_type=\"\"", "provider=basic token=x", "10.0.0.5", "{{ GetPrivateIP }}",
    ])
  func validEntries(text: String) throws {
    #expect(try problems(text).map(\.description) == [])
  }

  /// An invalid entry and the expected problem.
  struct Mistake: Sendable, CustomTestStringConvertible {
    let text: String
    let code: EntryError.Code
    let message: String
    let remedy: String
    let column: Int?
    let corrected: String?

    init(
      _ text: String, _ code: EntryError.Code, _ message: String, remedy: String, column: Int? = nil,
      corrected: String? = nil
    ) {
      self.text = text
      self.code = code
      self.message = message
      self.remedy = remedy
      self.column = column
      self.corrected = corrected
    }

    var testDescription: String { text }
  }

  private static let providersAndKeys = [
    // The values are hidden, because any option of an unknown provider may be a secret.
    Mistake(
      "provider=dumym tag_key=a tag_value=b", .unknownProvider, "there is no provider 'dumym'",
      remedy: "did you mean dummy?",
      column: 10, corrected: "provider=dummy tag_key=… tag_value=…"),
    Mistake(
      "provider=unknown-cloud", .unknownProvider, "there is no provider 'unknown-cloud'",
      remedy: "use one of basic, dummy",
      column: 10),
    Mistake(
      "provider=dummy tag_key=a tag_vlaue=b", .unknownKey, "dummy has no key 'tag_vlaue'",
      remedy: "did you mean tag_value?", column: 26, corrected: validEntry),
    Mistake(
      "\(validEntry) regoin=r", .unknownKey, "dummy has no key 'regoin'", remedy: "did you mean region?", column: 38,
      corrected: "\(validEntry) region=r"),
    Mistake(
      "\(validEntry) Region=r", .unknownKey, "dummy has no key 'Region'", remedy: "did you mean region?", column: 38,
      corrected: "\(validEntry) region=r"),
    Mistake(
      "\(validEntry) tga.x=r", .unknownKey, "dummy has no key 'tga.x'", remedy: "did you mean tag.x?", column: 38,
      corrected: "\(validEntry) tag.x=r"),
    Mistake("\(validEntry) tag=r", .unknownKey, "tag. needs a name", remedy: "write tag.NAME=…", column: 38),
    Mistake("\(validEntry) tag.=r", .unknownKey, "tag. needs a name", remedy: "write tag.NAME=…", column: 38),
    Mistake(
      "\(validEntry) --retry-max=3", .unknownKey, "the entry contains a flag",
      remedy: "close the quotes of the entry before the next flag", column: 38),
    Mistake(
      "provider=basic token=t something_else=\(canary)", .unknownKey, "basic has no key 'something_else'",
      remedy: "use one of token, addr_type, subnet, port, max, timeout", column: 31),
    Mistake(
      "\(validEntry) addr_type=public_v4 address_type=public_v4", .malformed,
      "addr_type and address_type are the same option",
      remedy: "write it once; for both values, write one entry for each", column: 58),
    Mistake(
      "\(validEntry) tag.x=1 label.x=2", .malformed, "tag.x and label.x are the same option",
      remedy: "use one tag that only this cluster has", column: 46),
  ]

  private static let values = [
    Mistake(
      "\(validEntry) addr_type=public_v5", .badValue,
      "addr_type=public_v5 is not one of private_v4, public_v4, private_v6, public_v6, hostname",
      remedy: "did you mean public_v4?", column: 48, corrected: "\(validEntry) addr_type=public_v4"),
    Mistake(
      "\(validEntry) poll=soon", .badValue, "poll=soon is not a positive duration such as 30s or 1m30s",
      remedy: "correct the value of poll", column: 43),
    Mistake(
      "\(validEntry) poll=@file:/run/poll", .badValue, "poll is not a positive duration such as 30s or 1m30s",
      remedy: "correct the value of poll", column: 43),
    Mistake(
      "\(validEntry) timeout=6", .badValue, "timeout=6 is not a positive duration such as 30s or 1m30s",
      remedy: "correct the value of timeout", column: 46),
    Mistake(
      "\(validEntry) insecure=yes", .badValue, "insecure=yes is not true or false",
      remedy: "correct the value of insecure",
      column: 47),
    Mistake(
      "\(validEntry) region=r endpoint=ftp://x", .badValue, "endpoint=ftp://x is not an http or https URL",
      remedy: "correct the value of endpoint", column: 56),
    Mistake(
      "provider=basic token=@env:NOWHERE", .badReference, "token: the variable NOWHERE is unset or empty",
      remedy: "set it, or correct the reference", column: 22),
    Mistake(
      "provider=basic token=@nowhere", .badValue, "token: the value begins with '@' but is not a reference",
      remedy: "write @env:NAME or @file:/path, or @@ for a value that begins with '@'", column: 22),
  ]

  private static let missingKeys = [
    Mistake("provider=dummy tag_value=b", .missingKey, "tag_key is missing", remedy: "add tag_key=… to the entry"),
    Mistake(
      "provider=dummy tag_key=\"\" tag_value=b", .missingKey, "tag_key is empty", remedy: "add tag_key=… to the entry"),
    Mistake("provider=basic", .missingKey, "token is missing", remedy: "add token=@file:/path to the entry"),
    Mistake(
      "\(validEntry) access_key_id=k", .brokenRule, "access_key_id is given without secret_access_key",
      remedy: "give secret_access_key as well"),
    Mistake(
      "\(validEntry) endpoint=http://x", .brokenRule, "endpoint is given without region",
      remedy: "give region as well"),
  ]

  @Test(
    "A mistake is reported with a remedy and, if possible, with its column and a corrected entry",
    arguments: providersAndKeys + values + missingKeys)
  func mistakes(expected: Mistake) throws {
    let problems = try problems(expected.text)
    try #require(problems.count == 1, "\(problems)")
    #expect(problems[0].code == expected.code)
    #expect(problems[0].message == expected.message)
    #expect(problems[0].remedy == expected.remedy)
    #expect(problems[0].column == expected.column)
    #expect(problems[0].corrected == expected.corrected)
  }

  @Test(
    "A misspelled key causes only one problem, and its value is only shown if it cannot be a secret",
    arguments: [
      ("provider=dummy tag_kye=a tag_value=b", validEntry),
      (
        "\(validEntry) access_key_id=k secret_acces_key=\(canary)",
        "\(validEntry) access_key_id=k secret_access_key=<secret>"
      ),
      ("\(validEntry) endpoint=http://x regoin=r", "\(validEntry) endpoint=http://x region=r"),
      // access_key may also mean secret_access_key, so its value is hidden.
      (
        "\(validEntry) access_key=\(canary) secret_access_key=@env:KEY",
        "\(validEntry) access_key_id=… secret_access_key=@env:KEY"
      ),
    ])
  func misspelledKeys(text: String, corrected: String) throws {
    let problems = try problems(text, ["KEY": "x"])
    #expect(problems.map(\.code) == [.unknownKey])
    #expect(problems.first?.corrected == corrected)
    #expect(!problems.description.contains(canary))
  }

  @Test("All problems are reported at once")
  func severalProblems() throws {
    let problems = try problems("provider=dummy tag_vlaue=b regoin=r addr_type=x poll=y access_key_id=@env:NOPE")
    #expect(
      problems.map(\.code) == [
        .unknownKey, .unknownKey, .badValue, .badValue, .badReference, .missingKey, .brokenRule,
      ])
  }

  @Test("For a key with one typo, a similar key is suggested")
  func typos() throws {
    let keys =
      DummyProvider.declaration.options.flatMap { [$0.key] + $0.aliases }.filter { !$0.hasSuffix(".") } + ["provider"]
    // In a shorter key, one letter can make another word.
    for key in keys where key.count > 3 {
      for misspelled in LongTests.sample(Self.misspellings(of: key), step: 7) where !keys.contains(misspelled) {
        let text =
          key == "provider"
          ? "\(misspelled)=dummy tag_key=a tag_value=b" : "provider=dummy \(misspelled)=x"
        do {
          let unknownKeys = try problems(text).filter { $0.code == .unknownKey }
          #expect(unknownKeys.count == 1, "\(text)")
          #expect(unknownKeys.first?.remedy.hasPrefix("did you mean") == true, "\(text): \(unknownKeys)")
        } catch let error as EntryError {
          // Parsing already fails if `provider` is misspelled.
          #expect(error.code == .missingKey && key == "provider", "\(text): \(error)")
        }
      }
    }
  }

  /// Returns strings that differ from `word` by one letter: missing, added, replaced or swapped with its neighbor.
  private static func misspellings(of word: String) -> Set<String> {
    let characters = Array(word)
    var misspellings: Set<String> = []
    for index in characters.indices {
      misspellings.insert(String(characters[..<index] + characters[(index + 1)...]))
      if index > 0 {
        var swapped = characters
        swapped.swapAt(index, index - 1)
        misspellings.insert(String(swapped))
      }
      for letter in "abcxyz_0" {
        misspellings.insert(String(characters[..<index] + [letter] + characters[(index + 1)...]))
        misspellings.insert(String(characters[..<index] + [letter] + characters[index...]))
      }
    }
    return misspellings
  }

  @Test(
    "The caller can pass a function that returns the problem of an address template and, after a semicolon, the remedy")
  func templates() throws {
    let validator = EntryValidator(registry: .test, environment: [:], files: files) {
      $0.contains("GetPrivateIP") ? nil : "there is no function with this name"
    }
    #expect(validator.problems(in: try JoinEntry.parse("{{ GetPrivateIP }}")).isEmpty)
    let problem = try #require(validator.problems(in: try JoinEntry.parse("{{ GetPrivteIP }}")).first)
    #expect(problem.code == .badTemplate)
    #expect(problem.message == "the address template is invalid: there is no function with this name")
  }
}
