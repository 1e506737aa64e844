internal import HashTreeCollections
internal import JoinMembership

/// A request about encryption keys that this node has sent to all members.
struct SentKeyRequest: Sendable {
  let request: KeyRingRequest
  /// The latest query for this request.
  var id: QueryID
  /// The live members that have not answered.
  var missing: Set<String>
  var responses: [String: KeyRingResponse] = [:]
  var remainingRepetitions = 2
}

extension GossipNode {
  /// Sends a request about encryption keys to all members, this node included.
  mutating func requestKeys(_ request: KeyRingRequest) {
    let live = memberRecords.values.lazy.filter { $0.member.status == .alive }.map(\.member.name)
    sentKeyRequest = SentKeyRequest(request: request, id: sendQuery(request), missing: Set(live))
  }

  /// Sends the request again if members have not answered, since their packets may be lost. It changes nothing where it
  /// was already carried out.
  mutating func repeatKeyRequest() {
    guard let sent = sentKeyRequest else { return }
    guard sent.remainingRepetitions > 0 else { return endKeyRequest() }
    let id = sendQuery(sent.request)
    sentKeyRequest?.id = id
    sentKeyRequest?.remainingRepetitions -= 1
  }

  /// Handles a response to this node's request about keys. Only the first one of each live member counts.
  mutating func handleKeyResponse(_ response: QueryResponse) {
    guard sentKeyRequest?.missing.contains(response.from) == true else { return }
    guard let answer = try? KeyRingResponse(decoding: response.payload) else {
      counters.malformed += 1
      return
    }
    sentKeyRequest?.responses[response.from] = answer
    sentKeyRequest?.missing.remove(response.from)
    if sentKeyRequest?.missing.isEmpty == true { endKeyRequest() }
  }

  private mutating func sendQuery(_ request: KeyRingRequest) -> QueryID {
    sendQuery(request.queryName, request.payload, endedBy: .keyRequest)
  }

  private mutating func endKeyRequest() {
    guard let sent = sentKeyRequest else { return }
    sentKeyRequest = nil
    timers.cancel(.keyRequest)
    emit(.keyRequestFinished(sent.responses))
  }
}
