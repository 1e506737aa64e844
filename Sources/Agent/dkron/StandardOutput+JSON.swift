import DkronAgent
import FoundationEssentials
import JoinPrimitives

extension StandardOutput {
  /// Writes a value as one line of JSON, in the form that the agent sends.
  static func write(json value: some Encodable) throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    write(String(decoding: try encoder.encode(value), as: UTF8.self).escapingControlsInJSON + "\n")
  }
}
