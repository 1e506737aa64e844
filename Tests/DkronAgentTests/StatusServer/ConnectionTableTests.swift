import Testing

@testable import DkronAgent

@Suite("The connections of a status server")
struct ConnectionTableTests {
  @Test("Responses without an end get half of the connections, and one that ends makes room")
  func streams() {
    let table = ConnectionTable(limit: 8)
    var streams = (1...8).compactMap { _ in ConnectionTable.Stream(in: table) }
    #expect(streams.count == 4)
    streams.removeLast()
    #expect(ConnectionTable.Stream(in: table) != nil)
    withExtendedLifetime(streams) {}
  }
}
