import JoinPrimitives
import Testing

@Suite("Regular expressions in the syntax of Go")
struct GoSyntaxTests {
  @Test(
    "A search finds the same texts as RE2",
    arguments: [
      ("", "anything", true), ("web", "a-web-1", true), ("^web$", "a-web-1", false), ("bl.*", "blue", true),
      ("bl.*", "able", true), ("^(red|blue)$", "blue", true), ("^(red|blue)$", "blues", false),
      ("a+b?c*", "aac", true), ("^a{2,3}$", "a", false), ("^a{2,3}$", "aaa", true), ("^a{2,3}$", "aaaa", false),
      ("^a{2}$", "aa", true), ("^a{2,}$", "aaaaa", true), ("a{x", "a{x", true), ("[0-9]+", "v12", true),
      ("^[^0-9]+$", "v12", false), ("[a-]", "-", true), (#"^\d+\.\d+$"#, "1.25", true),
      (#"^\d+\.\d+$"#, "1x25", false), (#"\bdc1\b"#, "eu dc1 x", true), (#"\bdc1\b"#, "eudc1", false),
      (#"^\w+\s\S$"#, "ab c", true), ("(?i)WEB", "a web", true), ("(?i:W)eb", "web", true), ("(?i:w)eb", "wEB", false),
      ("(?:ab)+$", "abab", true), ("(?P<x>a)b", "ab", true), ("^$", "", true), ("^$", "x", false), ("a|", "zzz", true),
      (#"[\d_]"#, "_", true), (#"[^\D]"#, "5", true), ("^.$", "é", true), ("a*?", "", true), ("^xa{0}y$", "xy", true),
      ("^xa{0,0}y$", "xay", false), ("^[x-za-cb-d]+$", "abdxz", true), ("^[x-za-cb-d]$", "e", false),
      ("^[[:alpha:]]+[[:digit:]_]$", "eth0", true), ("[[:^alpha:]]", "eth", false), ("(?i)^[X-Z]+$", "xyZ", true),
      ("(?i)^[^X-Z]$", "y", false), ("^web$", "web\n", false), ("^..$", "e\u{301}", true), ("é", "e\u{301}", false),
      (#"\w"#, "é", false), (#"\d"#, "\u{663}", false), (#"\bdc\b"#, "eu.dc.x", true), ("[[:alpha:]]", "é", false),
      ("(?i)[[:lower:]]", "A", true), (#"^[\w-.]+$"#, "a-b.c", true), ("^[[:alnum:]-_]+$", "a-b_c", true),
      (#"\\p"#, #"\p"#, true), (#"^\(?=$"#, "=", true), (#"^(\d+\.){3}\d+$"#, "10.0.0.5", true),
      ("^([a-z]+-)*a$", "us-east-a", true),
    ])
  func matches(expression: String, text: String, isFound: Bool) throws {
    #expect(try text.contains(Regex(goSyntax: expression)) == isFound)
  }

  @Test(
    "A POSIX class has as many characters as in Go, all of them in ASCII",
    arguments: [
      ("alnum", 62), ("alpha", 52), ("ascii", 128), ("blank", 2), ("cntrl", 33), ("digit", 10), ("graph", 94),
      ("lower", 26), ("print", 95), ("punct", 32), ("space", 6), ("upper", 26), ("word", 63), ("xdigit", 22),
    ])
  func posixClass(name: String, count: Int) throws {
    let regex = try Regex(goSyntax: "[[:\(name):]]")
    let members = (UInt8.min...UInt8.max).map { Unicode.Scalar($0) }.filter { String($0).contains(regex) }
    #expect(members.count == count)
    #expect(members.allSatisfy { $0.isASCII })
  }

  @Test(
    "An invalid, unsupported or slow expression is an error that names the cause",
    arguments: [
      ("a**", "'*'"), ("(a", "')'"), ("a)", "')'"), ("[b-a]", "'b'"), ("[a", "']'"), (#"\"#, "escape"),
      (#"(a)\1"#, #"'\1'"#), (#"\p{L}"#, #"'\p'"#), ("(?=a)", "'(?='"), ("[[:letter:]]", "[:letter:]"),
      ("(.*)*b", "too long"), ("([a-z]+|-)+-b", "too long"), (#"(-|\d+)*"#, "too long"), (#"(\w+-?)+"#, "too long"),
      (#"(?:[a-z]+\.?){9}"#, "too long"),
      (String(repeating: "(", count: 500), "nested"),
    ])
  func invalid(expression: String, cause: String) {
    let error = #expect(throws: Explanation.self) { _ = try Regex(goSyntax: expression) }
    #expect(error?.description.contains(cause) == true)
  }
}
