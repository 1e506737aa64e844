import Foundation
import Testing

@Suite("The build system")
struct BuildSystemTests {
  private static let files: [Repository.File] = Repository.files.filter { file in
    !["scripts/swift", "Tests/TidyTests/BuildSystemTests.swift"].contains(file.path)
  }

  /// The pages for users of the libraries, whose commands must work with any build system.
  private static func isForLibraryUsers(_ path: String) -> Bool {
    ["README.md", "SECURITY.md", "Examples/README.md"].contains(path) || path.contains(".docc/")
  }

  @Test("Each call of SwiftPM goes through scripts/swift, unless it tries Swift Build")
  func calls() {
    let call = /(?:^|[^\/\w.-])swift[", \[]+(?:build|test|run|package)\b/.wordBoundaryKind(.simple)
    let lines = Self.files.filter { !Self.isForLibraryUsers($0.path) }.flatMap { $0.lines(with: "swift") }
    let direct = lines.filter { $0.text.contains(call) && !$0.text.contains("--build-system swiftbuild") }
    expectNone(direct, "call scripts/swift")
  }

  @Test("Only scripts/swift selects the native build system")
  func onePlace() throws {
    let option = "--build-system native"
    #expect(try Repository.file("scripts/swift").lines(with: option).count == 1)
    expectNone(Self.files.flatMap { $0.lines(with: option) }, "call scripts/swift")
  }
}
