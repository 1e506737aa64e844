internal import Glibc

/// The error number (`errno`) of a failed system call.
package struct SystemError: Error {
  /// The error number, for example `ENOENT`.
  package let code: Int32

  /// The system's description of an error number.
  static func message(_ code: Int32) -> String {
    var buffer = [CChar](repeating: 0, count: 256)
    guard strerror_r(code, &buffer, buffer.count) == 0 else { return "error \(code)" }
    return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
