/// Returns the number of single-character edits between two words: insertions, deletions, replacements and swaps of
/// adjacent characters.
package func editDistance(_ left: String, _ right: String) -> Int {
  let left = Array(left.unicodeScalars)
  let right = Array(right.unicodeScalars)
  // Each row contains the distances between a prefix of `left` and all prefixes of `right`.
  var rowBeforePrevious: [Int] = []
  var previousRow = Array(0...right.count)
  for row in 0..<left.count {
    var currentRow = [row + 1]
    for column in 0..<right.count {
      let replacement = previousRow[column] + (left[row] == right[column] ? 0 : 1)
      let deletion = previousRow[column + 1] + 1
      let insertion = currentRow[column] + 1
      var distance = min(replacement, deletion, insertion)
      if row > 0, column > 0, left[row] == right[column - 1], left[row - 1] == right[column] {
        let swap = rowBeforePrevious[column - 1] + 1
        distance = min(distance, swap)
      }
      currentRow.append(distance)
    }
    rowBeforePrevious = previousRow
    previousRow = currentRow
  }
  return previousRow[right.count]
}

/// Returns the candidate that is most similar to a misspelled word; nil if none is similar enough. One edit
/// is allowed for every four characters.
package func nearestSpelling(of word: String, among candidates: some Sequence<String>) -> String? {
  // A longer word would take too long to compare, and candidates are usually much shorter.
  guard word.unicodeScalars.count <= 64 else { return nil }
  let distances = candidates.map { (candidate: $0, distance: editDistance(word.lowercased(), $0.lowercased())) }
  guard let best = distances.min(by: { ($0.distance, $0.candidate) < ($1.distance, $1.candidate) }) else { return nil }
  let maximumDistance = max(1, max(word.count, best.candidate.count) / 4)
  guard best.distance <= maximumDistance, best.distance < word.count else { return nil }
  return areDifferentAbbreviations(word.lowercased(), best.candidate.lowercased()) ? nil : best.candidate
}

/// Returns whether two very short words have different letters before their last one, as `aks` and `aws` do.
private func areDifferentAbbreviations(_ left: String, _ right: String) -> Bool {
  left.count < 4 && left.count == right.count && left.dropLast() != right.dropLast() && left.sorted() != right.sorted()
}
