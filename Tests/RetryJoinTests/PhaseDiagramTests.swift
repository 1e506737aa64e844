import JoinTestKit
import Testing

@Suite("The phases in the documentation")
struct PhaseDiagramTests {
  @Test("docs/internals/architecture.md contains the current diagram", .slow)
  func diagram() throws {
    let diagram = PhaseDiagram.render()
    let part = DocumentPart("docs/internals/architecture.md", mark: "picture of the loop", fence: "mermaid")
    let isCurrent = try part.matches(diagram)
    #expect(isCurrent, "docs/internals/architecture.md is stale: \(DocumentPart.remedy). The diagram is\n\(diagram)")
  }
}
