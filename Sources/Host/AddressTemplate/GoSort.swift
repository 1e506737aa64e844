/// Sorts like Go's `sort.Sort`, with pattern-defeating quicksort (https://arxiv.org/abs/2106.05123).
///
/// If several addresses have equal sort keys, the template function `GetPrivateIP` returns the first one, and their
/// order depends on each step of the algorithm. So this code follows that of Go 1.19 step by step, with the same
/// constants (https://github.com/golang/go/blob/go1.19/src/sort/zsortinterface.go).
struct GoSort<Element> {
  private var elements: [Element]
  private let isBefore: (Element, Element) -> Bool

  private enum Pattern { case increasing, decreasing, unknown }

  /// Returns the sorted elements.
  static func sort(_ elements: [Element], by isBefore: @escaping (Element, Element) -> Bool) -> [Element] {
    var sort = GoSort(elements: elements, isBefore: isBefore)
    // Like Go, this allows as many bad pivots as `elements.count` has binary digits.
    sort.sort(0..<elements.count, badPivotLimit: Int.bitWidth - elements.count.leadingZeroBitCount)
    return sort.elements
  }

  private func isLess(_ left: Int, _ right: Int) -> Bool { isBefore(elements[left], elements[right]) }

  /// Sorts a range. After `badPivotLimit` pivots that split it badly, heapsort takes over.
  private mutating func sort(_ range: Range<Int>, badPivotLimit: Int) {
    var range = range
    var badPivotLimit = badPivotLimit
    var wasBalanced = true
    var wasAlreadyPartitioned = true
    while range.count > 12 {
      if badPivotLimit == 0 { return heapSort(range) }
      if !wasBalanced {
        shuffle(range)
        badPivotLimit -= 1
      }
      var (pivot, pattern) = choosePivot(range)
      if pattern == .decreasing {
        elements[range].reverse()
        let pivotOffset = pivot - range.lowerBound
        pivot = range.upperBound - 1 - pivotOffset
        pattern = .increasing
      }
      if wasBalanced, wasAlreadyPartitioned, pattern == .increasing, sortIfAlmostSorted(range) { return }
      if range.lowerBound > 0, !isLess(range.lowerBound - 1, pivot) {
        // The element before the range equals the pivot, so the range has no smaller ones.
        range = partitionEqual(range, pivot: pivot)..<range.upperBound
        continue
      }
      let middle: Int
      (middle, wasAlreadyPartitioned) = partition(range, pivot: pivot)
      let left = range.lowerBound..<middle
      let right = middle + 1..<range.upperBound
      // Like Go, this counts the pivot as part of the right side.
      wasBalanced = min(left.count, right.count + 1) >= range.count / 8
      let isLeftShorter = left.count < right.count + 1
      sort(isLeftShorter ? left : right, badPivotLimit: badPivotLimit)
      range = isLeftShorter ? right : left
    }
    // A short range is sorted by insertion.
    for start in range.dropFirst() { moveLeft(from: start, limit: range.lowerBound) }
  }

  /// Moves an element to the left while it is smaller than the one before it.
  private mutating func moveLeft(from start: Int, limit: Int) {
    var index = start
    while index > limit, isLess(index, index - 1) {
      elements.swapAt(index, index - 1)
      index -= 1
    }
  }

  /// Moves smaller elements before the pivot. Returns the new position of the pivot, and whether only swaps with the
  /// pivot were needed.
  private mutating func partition(_ range: Range<Int>, pivot: Int) -> (middle: Int, wasAlreadyPartitioned: Bool) {
    let first = range.lowerBound
    elements.swapAt(first, pivot)
    var (low, high) = (first + 1, range.upperBound - 1)
    var wasAlreadyPartitioned = true
    while true {
      while low <= high, isLess(low, first) { low += 1 }
      while low <= high, !isLess(high, first) { high -= 1 }
      guard low <= high else { break }
      elements.swapAt(low, high)
      (low, high) = (low + 1, high - 1)
      wasAlreadyPartitioned = false
    }
    elements.swapAt(high, first)
    return (high, wasAlreadyPartitioned)
  }

  /// Moves elements that equal the pivot to the front. Returns the position of the first greater one.
  private mutating func partitionEqual(_ range: Range<Int>, pivot: Int) -> Int {
    let first = range.lowerBound
    elements.swapAt(first, pivot)
    var (low, high) = (first + 1, range.upperBound - 1)
    while true {
      while low <= high, !isLess(first, low) { low += 1 }
      while low <= high, isLess(first, high) { high -= 1 }
      guard low <= high else { return low }
      elements.swapAt(low, high)
      (low, high) = (low + 1, high - 1)
    }
  }

  /// Tries to sort a range that is almost sorted, by correcting at most five pairs of neighbors. Returns false if the
  /// range may still be unsorted.
  private mutating func sortIfAlmostSorted(_ range: Range<Int>) -> Bool {
    var index = range.lowerBound + 1
    for _ in 0..<5 {
      while index < range.upperBound, !isLess(index, index - 1) { index += 1 }
      if index == range.upperBound { return true }
      if range.count < 50 { return false }
      elements.swapAt(index, index - 1)
      // As in Go, the limit is 0. The element stays in the range anyway, because none before the range is greater.
      if index - range.lowerBound >= 2 { moveLeft(from: index - 1, limit: 0) }
      // The greater element moves to the right.
      var next = index + 1
      while next < range.upperBound, isLess(next, next - 1) {
        elements.swapAt(next, next - 1)
        next += 1
      }
    }
    return false
  }

  /// Moves three elements from the middle to pseudorandom positions.
  private mutating func shuffle(_ range: Range<Int>) {
    // Xorshift is a simple generator of pseudorandom numbers.
    var random = UInt64(range.count)
    let mask = (UInt64(1) << UInt64(Int.bitWidth - range.count.leadingZeroBitCount)) - 1
    let middle = range.lowerBound + range.count / 4 * 2
    for index in middle - 1...middle + 1 {
      random ^= random << 13
      random ^= random >> 17
      random ^= random << 5
      var offset = Int(random & mask)
      if offset >= range.count { offset -= range.count }
      elements.swapAt(index, range.lowerBound + offset)
    }
  }

  /// Returns the median of three elements, or of three medians in a long range, and whether the range looks sorted.
  private func choosePivot(_ range: Range<Int>) -> (pivot: Int, pattern: Pattern) {
    var swaps = 0
    let median = { (first: Int, second: Int, third: Int) in
      var indices = [first, second, third]
      // Three comparisons of neighbors sort three elements.
      for index in [0, 1, 0] where isLess(indices[index + 1], indices[index]) {
        indices.swapAt(index, index + 1)
        swaps += 1
      }
      return indices[1]
    }
    var indices = (1...3).map { range.lowerBound + range.count / 4 * $0 }
    if range.count >= 50 { indices = indices.map { median($0 - 1, $0, $0 + 1) } }
    let pivot = median(indices[0], indices[1], indices[2])
    switch swaps {
    case 0: return (pivot, .increasing)
    // Each of the four medians took the maximum of three swaps.
    case 12: return (pivot, .decreasing)
    default: return (pivot, .unknown)
    }
  }

  private mutating func heapSort(_ range: Range<Int>) {
    for root in stride(from: (range.count - 1) / 2, through: 0, by: -1) {
      siftDown(root, count: range.count, first: range.lowerBound)
    }
    for last in stride(from: range.count - 1, through: 0, by: -1) {
      elements.swapAt(range.lowerBound, range.lowerBound + last)
      siftDown(0, count: last, first: range.lowerBound)
    }
  }

  /// Moves an element down the heap until no child is greater. `root` is its position in the heap, which begins at the
  /// index `first` and has `count` elements.
  private mutating func siftDown(_ root: Int, count: Int, first: Int) {
    var root = root
    while case var child = 2 * root + 1, child < count {
      if child + 1 < count, isLess(first + child, first + child + 1) { child += 1 }
      guard isLess(first + root, first + child) else { return }
      elements.swapAt(first + root, first + child)
      root = child
    }
  }
}
