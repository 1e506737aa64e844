internal import HashTreeCollections
internal import JoinMembership

extension GossipNode {
  /// Sends a request about encryption keys to all members, this node included.
  mutating func requestKeys(_ request: KeyRingRequest) {
    let live = roster.records.values.lazy.filter { $0.member.status == .alive }.map(\.member.name)
    queries.sentKeyRequest = SentKeyRequest(request: request, id: sendQuery(request), missing: Set(live))
  }

  /// Sends the request again if members have not answered, since their packets may be lost. It changes nothing where it
  /// was already carried out.
  mutating func repeatKeyRequest() {
    guard let sent = queries.sentKeyRequest else { return }
    guard sent.remainingRepetitions > 0 else { return endKeyRequest() }
    let id = sendQuery(sent.request)
    queries.sentKeyRequest?.id = id
    queries.sentKeyRequest?.remainingRepetitions -= 1
  }

  /// Handles a response to this node's request about keys. Only the first one of each live member counts.
  mutating func handleKeyResponse(_ response: QueryResponse) {
    guard queries.sentKeyRequest?.missing.contains(response.from) == true else { return }
    guard let answer = try? KeyRingResponse(decoding: response.payload) else {
      counters.malformed += 1
      return
    }
    queries.sentKeyRequest?.responses[response.from] = answer
    queries.sentKeyRequest?.missing.remove(response.from)
    if queries.sentKeyRequest?.missing.isEmpty == true { endKeyRequest() }
  }

  private mutating func sendQuery(_ request: KeyRingRequest) -> QueryID {
    sendQuery(request.queryName, request.payload, endedBy: .keyRequest)
  }

  private mutating func endKeyRequest() {
    guard let sent = queries.sentKeyRequest else { return }
    queries.sentKeyRequest = nil
    timers.cancel(.keyRequest)
    emit(.keyRequestFinished(sent.responses))
  }
}
