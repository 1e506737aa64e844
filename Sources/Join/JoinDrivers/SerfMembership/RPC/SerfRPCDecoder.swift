internal import JoinPrimitives

/// Decodes the responses and records that an agent sends.
struct SerfRPCDecoder {
  enum Message: Sendable, Hashable {
    /// The response to the command with this number. An empty error means success.
    case answer(UInt64, error: String, body: MessagePackValue)
    /// A record of the stream with this number.
    case record(UInt64, MessagePackValue)
  }

  private var stream = MessagePackStream()
  private var awaited: [UInt64: SerfRPCCommand.Answer] = [:]
  private var openStreams: Set<UInt64> = []
  /// The header of a message whose body has not arrived yet.
  private var header: (sequence: UInt64, error: String)?

  /// Prepares for the response to a command. Call this before the command is sent.
  mutating func expect(_ answer: SerfRPCCommand.Answer, for sequence: UInt64) {
    awaited[sequence] = answer
  }

  /// Adds received bytes.
  mutating func append(_ bytes: some Sequence<UInt8>) {
    stream.append(bytes)
  }

  /// Returns the next complete message; nil if more bytes are needed. After an error, the connection has to be closed.
  mutating func next() throws(SerfRPCError) -> Message? {
    while let object = try nextObject() {
      if let header {
        self.header = nil
        return openStreams.contains(header.sequence)
          ? .record(header.sequence, object) : .answer(header.sequence, error: header.error, body: object)
      }
      if let message = try read(header: object) { return message }
    }
    return nil
  }

  private mutating func read(header object: MessagePackValue) throws(SerfRPCError) -> Message? {
    guard let sequence = object["Seq"]?.integer(UInt64.self), let error = object["Error"]?.string else {
      throw .violation(reason: "an answer has no sequence number")
    }
    // After these errors, the agent would read the body of the command as another command.
    switch error {
    case "Authentication required": throw .authenticationRequired
    case "Handshake required", "Unsupported command": throw .violation(reason: "it says '\(error)'")
    default: break
    }
    if openStreams.contains(sequence) {
      header = (sequence, error)
      return nil
    }
    guard let answer = awaited.removeValue(forKey: sequence) else {
      throw .violation(reason: "it answers a command that was not sent")
    }
    if answer == .body {
      header = (sequence, Self.readable(error))
      return nil
    }
    if answer == .records, error.isEmpty { openStreams.insert(sequence) }
    return .answer(sequence, error: Self.readable(error), body: .null)
  }

  private mutating func nextObject() throws(SerfRPCError) -> MessagePackValue? {
    do {
      return try stream.next()
    } catch {
      throw .violation(reason: error.description)
    }
  }

  /// Returns one line of at most 300 characters, without control characters.
  private static func readable(_ text: String) -> String {
    let line = String(text.prefix(300).map { $0.isNewline || $0 == "\t" ? " " : $0 })
    return String(String.UnicodeScalarView(line.unicodeScalars.filter { $0.properties.generalCategory != .control }))
  }
}
