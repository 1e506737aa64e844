import JoinMembership
import JoinPrimitives

/// A hash that is the same in every process. Two versions of the loop behave alike if their digests are equal.
///
/// It reads all stored properties, so it cannot miss one. Their names do not count, but those of enum cases do.
package struct Digest: Sendable, Equatable, CustomStringConvertible {
  /// The state of FNV-1a.
  private var state: UInt64 = 0xCBF2_9CE4_8422_2325

  package init() {}

  package var description: String { String(state, radix: 16) }

  package mutating func add(_ value: Any) {
    if let text = Self.text(of: value) { return add(bytes: text.utf8) }
    let mirror = Mirror(reflecting: value)
    let children = Array(mirror.children)
    add(number: UInt64(children.count))
    if children.isEmpty { return addLeaf(value, style: mirror.displayStyle) }
    if mirror.displayStyle == .set || mirror.displayStyle == .dictionary { return addUnordered(children.map(\.value)) }
    for child in children {
      if mirror.displayStyle == .enum { add(bytes: (child.label ?? "").utf8) }
      add(child.value)
    }
  }

  /// Returns the frequent values as text, because reflection and failed casts are slow.
  private static func text(of value: Any) -> String? {
    switch ObjectIdentifier(type(of: value)) {
    case ObjectIdentifier(String.self): value as? String
    case ObjectIdentifier(Bool.self): (value as? Bool)?.description
    case ObjectIdentifier(Int.self): (value as? Int)?.description
    case ObjectIdentifier(Int64.self): (value as? Int64)?.description
    case ObjectIdentifier(Duration.self): (value as? Duration)?.attoseconds.description
    case ObjectIdentifier(HostPort.self): (value as? HostPort)?.description
    case ObjectIdentifier(Seed.self): (value as? Seed).map { "\($0.endpoint) \($0.isReady) \($0.name ?? "")" }
    case ObjectIdentifier(KnownNode.self): (value as? KnownNode).map { "\($0.name) \($0.endpoint) \($0.group == nil)" }
    default: nil
    }
  }

  private mutating func addLeaf(_ value: Any, style: Mirror.DisplayStyle?) {
    // Empty collections and nil have no more to say than their count.
    guard style == nil || style == .enum else { return }
    add(bytes: String(describing: value).utf8)
  }

  private mutating func addUnordered(_ values: [Any]) {
    let states = values.map { value in
      var digest = Digest()
      digest.add(value)
      return digest.state
    }
    for state in states.sorted() { add(number: state) }
  }

  private mutating func add(bytes: String.UTF8View) {
    add(number: UInt64(bytes.count))
    for byte in bytes { add(byte: byte) }
  }

  private mutating func add(number: UInt64) {
    for shift in stride(from: 0, to: 64, by: 8) { add(byte: UInt8(truncatingIfNeeded: number >> shift)) }
  }

  private mutating func add(byte: UInt8) { state = (state ^ UInt64(byte)) &* 0x100_0000_01B3 }
}

extension Digest {
  /// Plays the story of a seed, and digests every action of every loop with its host and time.
  package init(storyWithSeed seed: UInt64) {
    let story = Story(seed: seed, joiner: .agents)
    story.world.digest = Digest()
    _ = story.play(limit: Comparison.limit)
    self = story.world.digest ?? Digest()
  }
}
