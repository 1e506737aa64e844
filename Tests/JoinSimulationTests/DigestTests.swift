import JoinSimulation
import JoinTestKit
import Testing

@Suite("Digests of the retry loop")
struct DigestTests {
  // With these seeds, the loop makes no choice by the order of a set. Others need SWIFT_DETERMINISTIC_HASHING.
  @Test(
    "A timer that is late by a millisecond alters the digest",
    arguments: LongTests.sample([1, 3, 5] as [UInt64], step: 3))
  func lateTimer(seed: UInt64) {
    let digest = EventSequence.digest(seed: seed)
    #expect(EventSequence.digest(seed: seed) == digest)
    #expect(EventSequence.digest(seed: seed, timerError: .milliseconds(1)) != digest)
  }

  @Test("The order of a set does not count, but that of an array does")
  func order() {
    var roomy = Set<Int>(minimumCapacity: 1000)
    roomy.formUnion(0..<20)
    #expect(digest(of: roomy) == digest(of: Set(0..<20)))
    #expect(digest(of: roomy) != digest(of: Set(1..<21)))
    #expect(digest(of: [1, 2]) != digest(of: [2, 1]))
  }

  private func digest(of value: Any) -> Digest {
    var digest = Digest()
    digest.add(value)
    return digest
  }
}
