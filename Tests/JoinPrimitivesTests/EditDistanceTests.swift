import JoinPrimitives
import Testing

@Suite("Suggestions for misspelled words")
struct EditDistanceTests {
  @Test(
    "Each insertion, deletion, replacement or swap adds 1 to the distance",
    arguments: [
      ("", "", 0), ("a", "", 1), ("", "abc", 3), ("region", "region", 0), ("regoin", "region", 1),
      ("regio", "region", 1), ("rregion", "region", 1), ("reqion", "region", 1), ("kitten", "sitting", 3),
      ("ab", "ba", 1), ("müller", "muller", 1),
    ])
  func distance(left: String, right: String, distance: Int) {
    #expect(editDistance(left, right) == distance)
    #expect(editDistance(right, left) == distance)
  }

  @Test(
    "The most similar word is suggested if it is similar enough; of equally similar words, the alphabetically first",
    arguments: [
      ("regoin", "region"), ("tag_vlaue", "tag_value"), ("REGION", "region"), ("tagkey", "tag_key"), ("zone", nil),
      ("something_else", nil), (String(repeating: "region", count: 20), nil), ("ab", "aa"), ("ec2", nil),
      ("asw", "aws"), ("gcp", "gce"), ("aks", nil), ("host", nil), ("proto", nil), ("reason", nil),
    ] as [(String, String?)])
  func suggestion(word: String, expected: String?) {
    let candidates = ["region", "tag_key", "tag_value", "ac", "aa", "gce", "aws", "k8s", "port"]
    #expect(nearestSpelling(of: word, among: candidates) == expected)
    #expect(nearestSpelling(of: word, among: [String]()) == nil)
  }
}
