import Foundation
import Testing

@Suite("Guide for new providers")
struct ExampleCloudTests {
  private static let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent()

  @Test("docs/internals/adding-a-provider.md contains the test case that the tests compile")
  func guide() throws {
    let file = "Conformance/ExampleCloudCase.swift"
    let page = Self.tests.appending(path: "../../docs/internals/adding-a-provider.md")
    let guide = try String(contentsOf: page, encoding: .utf8)
    let code = try String(contentsOf: Self.tests.appending(path: file), encoding: .utf8)
    #expect(guide.contains("```swift\n\(code)```"), "copy the code of \(file) into the guide")
  }
}
