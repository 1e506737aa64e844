import Foundation
import Testing

@Suite("Version")
struct VersionTests {
  @Test("The version in the code is the latest release in the change log")
  func sameVersion() throws {
    let source = try Repository.file("Sources/Support/JoinPrimitives/Version.swift")
    let line = try #require(source.lines(with: "static let current = ").first)
    let version = try #require(line.text.split(separator: "\"").dropFirst().first)
    let log = try Repository.file("CHANGELOG.md")
    let heading = try #require(log.lines.first { $0.text.hasPrefix("## ") && !$0.text.contains("Unreleased") })
    #expect(heading.text.split(separator: " ").dropFirst().first == version)
  }
}
