import JoinTestKit
import Testing

@Suite("The phases in the documentation")
struct PhaseDiagramTests {
  @Test("docs/retry-join-design.md contains the current diagram")
  func diagram() throws {
    let diagram = PhaseDiagram.render()
    let part = DocumentPart("docs/retry-join-design.md", mark: "picture of the loop", fence: "mermaid")
    let isCurrent = try part.matches(diagram)
    #expect(isCurrent, "docs/retry-join-design.md is stale: \(DocumentPart.remedy). The diagram is\n\(diagram)")
  }
}
