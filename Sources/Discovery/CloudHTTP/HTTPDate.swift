package import FoundationEssentials
internal import JoinPrimitives

/// Dates in HTTP headers, for example `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110, section 5.6.7).
package enum HTTPDate {
  private static let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
  private static let weekdays = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
  static var calendar: Calendar {
    var calendar = Calendar(identifier: .gregorian)
    calendar.timeZone = .gmt
    return calendar
  }

  /// Parses a date; nil if it has another format.
  package static func parse(_ text: some StringProtocol) -> Date? {
    // For example: Sun, 06 Nov 1994 08:49:37 GMT
    let words = text.split(separator: " ")
    guard words.count == 6, words[5] == "GMT", words[0].hasSuffix(","),
      let month = months.firstIndex(where: { $0 == words[2] })
    else { return nil }
    let time = words[4].split(separator: ":", omittingEmptySubsequences: false).map { Int($0) }
    guard time.count == 3, let hour = time[0], let minute = time[1], let second = time[2], let day = Int(words[1]),
      let year = Int(words[3]), (0...23).contains(hour), (0...59).contains(minute),
      (0...60).contains(second),  // 60 is a leap second.
      (1...31).contains(day), (1970...9999).contains(year)
    else { return nil }
    let parts = DateComponents(year: year, month: month + 1, day: day, hour: hour, minute: minute, second: second)
    return calendar.date(from: parts)
  }

  /// Formats a date. Fractions of a second are dropped.
  package static func format(_ date: Date) -> String {
    let parts = calendar.dateComponents([.weekday, .day, .month, .year, .hour, .minute, .second], from: date)
    let time = [parts.hour, parts.minute, parts.second].map { String($0 ?? 0, width: 2) }.joined(separator: ":")
    let weekday = weekdays[(parts.weekday ?? 1) - 1]
    let month = months[(parts.month ?? 1) - 1]
    return "\(weekday), \(String(parts.day ?? 0, width: 2)) \(month) \(parts.year ?? 1970) \(time) GMT"
  }
}

/// Dates in JSON and XML, for example `2026-11-23T11:00:00Z` (RFC 3339).
package enum RFC3339Date {
  /// Parses a date; nil if it has another format. Fractions of a second, and a space instead of the T, are allowed.
  package static func parse(_ text: String) -> Date? {
    let text = text.replacing(" ", with: "T")
    let style = Date.ISO8601FormatStyle(timeZoneSeparator: .colon, timeZone: .gmt)
    let styleWithFractions = Date.ISO8601FormatStyle(
      timeZoneSeparator: .colon, includingFractionalSeconds: true, timeZone: .gmt)
    return (try? style.parse(text)) ?? (try? styleWithFractions.parse(text))
  }
}
