import Foundation

/// The memory, open files and threads of a process, as the kernel reports them.
struct ResourceUsage: Sendable {
  /// Bytes in physical memory that are not backed by a file.
  let anonymousMemory: Int
  /// The number of open file descriptors.
  let openFiles: Int
  let threads: Int
  /// The CPU time so far, in hundredths of a second.
  let ticks: Int

  init(of process: Int32) throws {
    let status = try String(contentsOfFile: "/proc/\(process)/status", encoding: .utf8)
    let line = status.split(separator: "\n").first { $0.hasPrefix("RssAnon:") }
    anonymousMemory = (line?.split(whereSeparator: { !$0.isNumber }).first.flatMap { Int($0) } ?? 0) * 1024
    openFiles = try FileManager.default.contentsOfDirectory(atPath: "/proc/\(process)/fd").count
    threads = try FileManager.default.contentsOfDirectory(atPath: "/proc/\(process)/task").count
    let fields = try String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8).split(separator: " ")
    ticks = fields[13...14].compactMap { Int($0) }.reduce(0, +)
  }
}
