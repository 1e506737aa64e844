import Foundation
import Testing

/// The text files of this repository.
enum Repository {
  struct Line: Sendable {
    let file: String
    let number: Int
    let text: String

    /// The line without its comment.
    var code: String {
      if text.drop(while: { $0 == " " }).hasPrefix("//") { return "" }
      return text.range(of: " // ").map { String(text[..<$0.lowerBound]) } ?? text
    }
  }

  struct File: Sendable {
    /// The path below the root of the repository.
    let path: String
    let text: String

    var lines: [Line] {
      text.split(separator: "\n", omittingEmptySubsequences: false).enumerated().map {
        Line(file: path, number: $0.offset + 1, text: String($0.element))
      }
    }

    /// Returns the lines that contain a string. `strstr` is faster than `contains`, and most files have no such line.
    func lines(with string: String) -> [Line] {
      strstr(text, string) == nil ? [] : lines.filter { strstr($0.text, string) != nil }
    }

    func isInside(_ folders: [String]) -> Bool { folders.contains { path.hasPrefix($0 + "/") } }
  }

  static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()

  /// All text files except `Package.resolved` and hidden ones. The folders `.ci` and `.github` are included.
  static let files: [File] = {
    let enumerator = FileManager.default.enumerator(at: root, includingPropertiesForKeys: [.isRegularFileKey])
    var files: [File] = []
    while let url = enumerator?.nextObject() as? URL {
      let name = url.lastPathComponent
      let isRegular = (try? url.resourceValues(forKeys: [.isRegularFileKey]))?.isRegularFile == true
      if name.hasPrefix("."), ![".ci", ".github"].contains(name) {
        enumerator?.skipDescendants()
      } else if isRegular, name != "Package.resolved", let text = try? String(contentsOf: url, encoding: .utf8) {
        files.append(File(path: String(url.path().dropFirst(root.path().count)), text: text))
      }
    }
    return files.sorted { $0.path < $1.path }
  }()

  /// Returns the file with a path, such as `docs/tutorial.md`.
  static func file(_ path: String) throws -> File { try #require(Repository.files.first { $0.path == path }) }

  /// Returns the Swift files in some folders.
  static func swiftFiles(in folders: String...) -> [File] {
    files.filter { $0.path.hasSuffix(".swift") && $0.isInside(folders) }
  }
}

/// Fails if there are any lines. The message gives the position of each line, in the form that editors can open.
func expectNone(_ lines: [Repository.Line], _ problem: String, at location: SourceLocation = #_sourceLocation) {
  if lines.isEmpty { return }
  let list = lines.map { "\n\($0.file):\($0.number): \(problem): \($0.text.trimmingCharacters(in: .whitespaces))" }
  Issue.record("\(list.joined())", sourceLocation: location)
}
