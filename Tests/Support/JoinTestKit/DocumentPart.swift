internal import FoundationEssentials

/// A code block in a document, which a test generates. With `DKRON_RECORD=1`, the test also updates the document.
package struct DocumentPart {
  /// How to update a document that no longer matches its test.
  package static let remedy = "run the test with DKRON_RECORD=1, and review the change"

  private let path: String
  private let mark: String
  private let fence: String

  /// Selects the code block between the comments `<!-- mark -->` and `<!-- end of mark -->`. `document` is a path in
  /// the repository, and `fence` the language of the code block.
  package init(_ document: String, mark: String, fence: String, file: String = #filePath) {
    let root = file.split(separator: "/").prefix { $0 != "Tests" }.joined(separator: "/")
    path = "/\(root)/\(document)"
    self.mark = mark
    self.fence = fence
  }

  /// Returns whether the code block consists of `text`. With `DKRON_RECORD=1`, writes `text` there if it does not.
  package func matches(_ text: String) throws -> Bool {
    let document = String(decoding: try Data(contentsOf: URL(filePath: path)), as: UTF8.self)
    guard let begin = document.firstRange(of: "<!-- \(mark) -->\n"),
      let end = document.firstRange(of: "<!-- end of \(mark) -->")
    else { return false }
    let block = "```\(fence)\n\(text)\n```\n"
    if document[begin.upperBound..<end.lowerBound] == block { return true }
    guard ProcessInfo.processInfo.environment["DKRON_RECORD"] == "1" else { return false }
    let updated = document[..<begin.upperBound] + block + document[end.lowerBound...]
    try Data(updated.utf8).write(to: URL(filePath: path), options: .atomic)
    return true
  }
}
