import CloudHTTP
import Foundation
import JoinDiscovery
import JoinPrimitives
import Testing

@Suite("JSON responses")
struct CloudJSONTests {
  struct Machine: Decodable {
    struct Network: Decodable {
      let ip: String
      let ports: [Int]
    }
    let networks: [Network]
    let isRunning: Bool?
  }

  struct Case: Sendable {
    let json: String
    let message: String
  }

  @Test(
    "An error about an invalid response names the key and the problem",
    arguments: [
      Case(json: "{}", message: "the response has no 'networks'"),
      Case(
        json: #"{"networks":[{"ip":"a","ports":[]},{"ports":[]}]}"#, message: "the response has no 'networks[1].ip'"),
      Case(json: #"{"networks":[{"ip":null,"ports":[]}]}"#, message: "'networks[0].ip' in the response has no value"),
      Case(json: #"{"networks":[{"ip":7,"ports":[]}]}"#, message: "'networks[0].ip' in the response is not a string"),
      Case(
        json: #"{"networks":[{"ip":"a","ports":["x"]}]}"#,
        message: "'networks[0].ports[0]' in the response is not a number"),
      Case(json: #"{"networks":{}}"#, message: "'networks' in the response is not a list"),
      Case(
        json: #"{"networks":[],"isRunning":"yes"}"#, message: "'isRunning' in the response is not true or false"),
      Case(json: "[]", message: "the response is not an object"),
      Case(json: "", message: "the response is empty instead of JSON"),
      Case(json: " <html>", message: "the response is a web page or XML instead of JSON; it begins with: <html>"),
      // A response that begins like JSON is not quoted, because it may contain a token.
      Case(json: #"{"networks":["#, message: "the response is not valid JSON"),
    ])
  func invalid(_ row: Case) throws {
    let error = #expect(throws: DiscoveryError.self) {
      _ = try CloudJSON.decode(Machine.self, from: Array(row.json.utf8), provider: "fake")
    }
    #expect(error?.code == .badResponse)
    #expect(error?.message == row.message)
  }

  @Test("A response may begin with a byte order mark")
  func byteOrderMark() throws {
    #expect(try CloudJSON.decode([String].self, from: Array("\u{FEFF}[\"a\"]".utf8), provider: "fake") == ["a"])
  }

  @Test(
    "An invalid string costs only its row, and only if it is used",
    arguments: [[0xE9], Array(#"\ud83d"#.utf8)] as [[UInt8]])
  func invalidString(text: [UInt8]) throws {
    struct Row: Decodable { let ip: String }
    let parts = [#"[{"ip":"a","note":""#, #""},{"ip":""#, #""}]"#].map { Array($0.utf8) }
    let rows = try CloudJSON.decode(LossyArray<Row>.self, from: Array(parts.joined(separator: text)), provider: "fake")
    #expect(rows.elements.map(\.ip) == ["a"])
    #expect(rows.countIncludingInvalid == 2)
  }

  private static func list(_ element: String, count: Int) -> String {
    "[" + String(repeating: element + ",", count: count - 1) + element + "]"
  }

  @Test(
    "A response beyond a limit is refused before it is decoded",
    arguments: ["more than 4000000 values", "list with more than 250000 values", "not valid JSON"])
  func limits(message: String) {
    struct Unreachable: Decodable {
      init(from decoder: any Decoder) { Issue.record("the response was decoded") }
    }
    let json =
      switch message.first {
      case "m": Self.list(Self.list("0", count: 200_000), count: 21)
      case "l": Self.list("0", count: 250_001)
      default: String(repeating: "[", count: 100_000)
      }
    let error = #expect(throws: DiscoveryError.self) {
      _ = try CloudJSON.decode(LossyArray<Unreachable>.self, from: Array(json.utf8), provider: "fake")
    }
    #expect(error?.message.contains(message) == true)
  }

  @Test("A text of unknown structure may be nested 512 deep, but only 32 levels are read")
  func depth() throws {
    func nested(_ value: String, _ depth: Int) -> String {
      String(repeating: "[", count: depth) + value + String(repeating: "]", count: depth)
    }
    #expect(try JSONValue(Array(nested("1", 32).utf8)).compactText == nested("1", 32))
    #expect(try JSONValue(Array(nested("1", 512).utf8)).compactText == nested("null", 33))
  }

  @Test(
    "A text of unknown structure keeps its values",
    arguments: [
      (" [ 1 ,\t-2,true,false,null,[],{}]\r\n", "[1,-2,true,false,null,[],{}]"), ("7", "7"), ("\u{FEFF}[1]", "[1]"),
      ("[80.0,8e1,-0,1.5,1e30]", "[80,80,0,1.5,1e+30]"),
      (#"["],:","\"]","\\","\u0061","é",""]"#, #"["],:","\"]","\\","a","é",""]"#),
      (#"{"a":1,"\u0061":2,"b":3}"#, #"{"a":1,"b":3}"#),
      ("[1,2,]", "[1,2]"), (#"["a\ud83d","\x","b"]"#, "[\"\u{FFFD}\",\"\u{FFFD}\",\"b\"]"),
    ])
  func unknownStructure(text: String, expected: String) throws {
    #expect(try JSONValue(Array(text.utf8)).compactText == expected)
  }

  @Test(
    "A text of unknown structure is refused if it is not JSON",
    arguments: [
      "", "[1 2]", "[1}", "[[1]", "[1]]", #"{"a" 1}"#, "{1:2}", "[01]", "[1.]", "[0x0x]", "[1e999]", "[tru]", #"["a"#,
      #"{"\x":1}"#, "[10.0.0.1]",
    ])
  func invalidStructure(text: String) {
    #expect(throws: DecodingError.self) { try JSONValue(Array(text.utf8)) }
  }

  @Test("A lazy value decodes only what is read")
  func lazyValue() throws {
    try LazyValue.read(json: Array(#"{"rows":[{"ip":"a","other":01}]}"#.utf8)) { root in
      guard case .array(let rows)? = root.object?["rows"] else { return #expect(Bool(false), "no list") }
      #expect(rows.map { $0.object?["ip"].string } == ["a"])
      #expect(rows.map { $0.object?["other"].kind } == ["an invalid value"])
      #expect(rows.map { $0.object?["missing"].isNull } == [true])
    }
  }

  @Test("An object of unknown structure has no more keys than a list has elements")
  func tooManyKeys() {
    let fields = (0...JSONLimits.elements).map { "\"\($0)\":0" }.joined(separator: ",")
    #expect(throws: JSONLimitError.self) { try JSONValue(Array("{\(fields)}".utf8)) }
  }

  @Test("An object with many keys is decoded completely")
  func manyKeys() throws {
    let json = "{" + (1...100_000).map { #""k\#($0)":"v""# }.joined(separator: ",") + "}"
    #expect(try CloudJSON.decode([String: String].self, from: Array(json.utf8), provider: "fake").count == 100_000)
  }

  @Test("Decoding ends at the next element once the task is cancelled")
  func cancellation() async {
    struct Cancelling: Decodable {
      init(from decoder: any Decoder) throws {
        #expect(try decoder.singleValueContainer().decode(Int.self) == 1)
        withUnsafeCurrentTask { $0?.cancel() }
      }
    }
    await Task {
      let bytes = Array("[1,2]".utf8)
      let error = #expect(throws: DiscoveryError.self) {
        _ = try CloudJSON.decode(LossyArray<Cancelling>.self, from: bytes, provider: "fake")
      }
      #expect(error?.code == .cancelled)
      #expect(throws: CancellationError.self) { try JSONValue(bytes) }
    }.value
  }

  @Test("Numbers are decoded as the type of the property")
  func numbers() throws {
    struct Numbers: Decodable, Equatable {
      let integer: Int64
      let fraction: Double
      let flag: Bool
      let byKey: [String: Int]
    }
    let json = #"{"integer":-9007199254740993,"fraction":1.5e3,"flag":true,"byKey":{"a":1.0,"\u0062":2e0}}"#
    let numbers = try CloudJSON.decode(Numbers.self, from: Array(json.utf8), provider: "fake")
    #expect(numbers == Numbers(integer: -9_007_199_254_740_993, fraction: 1500, flag: true, byKey: ["a": 1, "b": 2]))
  }

  @Test(
    "Invalid JSON is an error, even if no value is missing",
    arguments: [
      "[1 2]", "[1", #"["a]"#, #"["a\"#, "[nul]", "[True]", #"{"a"}"#, #"{"a":}"#, #"{a:1}"#, "[] []",
      "[1}", "]", ",", "[,]",
    ])
  func invalidJSON(json: String) {
    struct Anything: Decodable {}
    let error = #expect(throws: DiscoveryError.self) {
      _ = try CloudJSON.decode(Anything.self, from: Array(json.utf8), provider: "fake")
    }
    #expect(error?.message.hasPrefix("the response is not valid JSON") == true)
  }

  @Test("A valid response is decoded")
  func valid() throws {
    let text = #"{"networks":[{"ip":"10.0.0.1","ports":[1,2],"more":{}}],"isRunning":null}"#
    let machine = try CloudJSON.decode(Machine.self, from: Array(text.utf8), provider: "fake")
    #expect(machine.networks.first?.ip == "10.0.0.1")
    #expect(machine.isRunning == nil)
  }
}
