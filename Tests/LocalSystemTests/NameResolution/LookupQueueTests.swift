import JoinPrimitives
import Testing

@testable import LocalSystem

@Suite("The threads of the system's resolver")
struct LookupQueueTests {
  @Test("With five threads for each silent entry, another entry never waits", arguments: [5, 10, 20, 80])
  func fairness(threads: Int) throws {
    var random = SeededGenerator(seed: UInt64(threads))
    var queue = LookupQueue<Int>(threadCount: threads)
    var running: [String] = []
    for id in 1...600 {
      // The first entry has a head start.
      let entry = id < 100 ? 1 : Int.random(in: 1...threads / 5, using: &random)
      queue.add(id, id: id, name: "silent-\(random.next() % 200)", entry: entry)
      _ = queue.remove(id: .random(in: 1...id, using: &random))
      if random.next() % 4 == 0, let index = running.indices.randomElement(using: &random) {
        _ = queue.finish(running.remove(at: index))
      }
      while let name = queue.start() { running.append(name) }
      try #require(Set(running).count == running.count)

      queue.add(0, id: 0, name: "good", entry: 0)
      let (started, answered) = (queue.start(), queue.finish("good"))
      try #require(started == "good" && answered == [0], "step \(id)")
    }
  }

  @Test(
    "Lists that come one after the other get their parts of the threads",
    arguments: [(3, [2, 1, 0]), (10, [8, 1, 1, 0]), (20, [8, 8, 1]), (80, [16, 16, 16, 16, 1])])
  func shares(threads: Int, counts: [Int]) {
    var queue = LookupQueue<Int>(threadCount: threads)
    let started = counts.indices.map { entry in
      (entry * 64..<entry * 64 + 64).count { id in
        queue.add(id, id: id, name: "\(id)", entry: entry)
        return queue.start() != nil
      }
    }
    #expect(started == counts)
  }

  @Test("A name that waits in a silent list starts for another entry, and both get the answer")
  func sharedName() {
    var queue = LookupQueue<Int>(threadCount: 2)
    let started = [("silent", 1), ("good", 1), ("good", 2)].enumerated().map { id, call in
      queue.add(id, id: id, name: call.0, entry: call.1)
      return queue.start()
    }
    let answered = queue.finish("good")
    #expect(started == ["silent", nil, "good"])
    #expect(answered == [1, 2])
  }
}
