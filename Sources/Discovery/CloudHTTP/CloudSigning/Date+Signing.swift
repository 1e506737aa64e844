internal import FoundationEssentials
internal import Glibc

extension Date {
  /// Returns the time in UTC, in a short format of `strftime`. Foundation's formats would first set up a calendar and
  /// the time zones, which is a noticeable part of a small lookup.
  func utcText(format: String) -> String {
    var seconds = time_t(timeIntervalSince1970.rounded(.down))
    var parts = tm()
    gmtime_r(&seconds, &parts)
    return String(unsafeUninitializedCapacity: 64) { text in
      text.withMemoryRebound(to: CChar.self) { text in
        text.baseAddress.map { strftime($0, text.count, format, &parts) } ?? 0
      }
    }
  }
}
