import Testing

@testable import JoinDiscovery

@Suite("Suggestions for the entries of the built-in providers")
struct EntrySuggestionTests {
  private func problems(_ text: String) -> [EntryError] {
    ProviderLookup().validator.read(text, checking: .values).flatMap(\.problems)
  }

  @Test(
    "A corrected entry is valid",
    arguments: [
      "provider=aws tag_kye=a tag_value=b", "Provider=aws tag.a=b", "provider=aws tag.a=b addr_type=private-v4",
      "provider=aws tag.a=b service=EC2", "provider=k8s label_selector=app=a,service=b", "provider=aws tag.a=“b c”",
      "provider=aws tag.a=b prot=8946", "provider=consul service=a tokne=@file:/run/token", "a.example b.example",
      "2001:db8::1:8946", "tcp://a.example:7000", "http://a.example/", "['10.0.0.1', 'provider=aws tag.a=b']",
      "[10.0.0.1, provider=aws tag.a=b]",
    ])
  func validCorrection(text: String) throws {
    let corrected = try #require(problems(text).first?.corrected)
    #expect(problems(corrected) == [])
  }

  @Test(
    "There is no corrected entry if it would be invalid, or would mean something else",
    arguments: [
      "provider=aws tag_kye=a tag_vlaue=b", "provider=aws tag.a=b ports=1,2", "Provider=aws", "providr=asw a=b",
      "provider=“asw”", "provider=https tag_key=a", "provider=aws tag.a=b timeout=a=b", "['10.0.0.256']",
      "[provider=aws tag.a=b,c]", "0.0.0.0 10.0.0.1", "provider aws", "http://0.0.0.0:8946", "http://a.example:8080",
      "https://a.example/nodes.txt", "dns://10.0.0.2/a.example", "k8s://jobs/dkron",
    ])
  func noCorrection(text: String) {
    let problems = problems(text)
    #expect(!problems.isEmpty)
    #expect(problems.compactMap(\.corrected) == [])
  }

  @Test(
    "No unrelated word is suggested, and no key that the entry already has",
    arguments: [
      "aws tag.a=b host=a", "aws tag.a=b tags=a", "aws tag.a=b pass=a", "aws tag.a=b path=a", "aws tag.a=b service=eks",
      "aws tag_key=a tag_value=b tag_values=c", "file file=/a.txt role=a", "aks", "host", "node",
    ])
  func noSuggestion(query: String) throws {
    let problem = try #require(problems("provider=\(query)").first)
    #expect(!problem.remedy.contains("did you mean"))
  }

  @Test(
    "The remedy follows the mistake, and there is no correction that hides it",
    arguments: [
      ("provider=aws tag.a=b,region=eu-west-1", "separate the pairs with spaces, not commas"),
      ("provider=aws tag.a=b&region=eu-west-1", "separate the pairs with spaces"),
      ("provider=aws tag_key=a, tag_value=b, region=eu-west-1", "remove the comma; options are separated by spaces"),
      ("provider=aws tag_key=a tag_value=b, region=eu-west-1", "remove the comma; options are separated by spaces"),
      ("provider=aws, tag_key=a", "remove the comma; options are separated by spaces"),
      ("provider=aws region=eu-west-1,eu-west-2 tag.a=b", "for several values, use regions="),
      ("provider=aws;tag.a=b", "separate the pairs with spaces"),
      ("provider=aws tag.a==b", "write only one '=', or put the value in quotes if it begins with one"),
      ("a.example:8946:8946", "write the host without brackets, and at most one port"),
      ("[a.example]:8946", "write the host without brackets, and at most one port"),
      ("ff02::1:8946", "give the address that a member advertises"),
    ])
  func remedy(text: String, remedy: String) {
    #expect(problems(text).map(\.remedy) == [remedy])
    #expect(problems(text).compactMap(\.corrected) == [])
  }

  @Test(
    "A list, a secret and a value in quotes may end with a comma",
    arguments: [
      "provider=aws regions=eu-west-1, tag.a=b", "provider=consul token=abc, service=a",
      #"provider=aws tag_key="a," tag_value=b"#,
    ])
  func finalComma(text: String) throws {
    #expect(problems(text).isEmpty)
    #expect(problems(try JoinEntry.parse(text).revealedText).isEmpty)
  }
}
