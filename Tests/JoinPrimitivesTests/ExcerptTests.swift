import JoinPrimitives
import Testing

@Suite("Excerpts of text")
struct ExcerptTests {
  @Test(
    "An excerpt is one short line without control characters",
    arguments: [
      ("a b c", "a b c"), ("a b cd", "a b c…"), ("", ""), (" a", "a"), ("a ", "a"), ("a  b", "a b"), ("a\nb", "a b"),
      ("a\u{1B}b", "ab"), ("a\u{7F}b", "ab"), ("ä ö", "ä ö"),
    ])
  func excerpt(text: String, expected: String) {
    #expect(text.excerpt(limit: 5) == expected)
  }
}
