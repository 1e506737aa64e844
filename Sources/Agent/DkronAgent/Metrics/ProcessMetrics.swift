internal import FoundationEssentials
internal import Glibc
internal import LocalSystem

/// The metrics of the process, with the names and units of Prometheus' client libraries.
///
/// Definition: https://prometheus.io/docs/instrumenting/writing_clientlibs/#process-metrics
enum ProcessMetrics {
  /// Reads the metrics. Blocks its thread while it reads files.
  static func families() -> [MetricFamily] {
    let openFiles = try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")
    let status = ProcessStatus()
    let values: [(name: String, help: String, value: Double?)] = [
      // POSIX defines the unit of `clock()` as a microsecond.
      ("process_cpu_seconds_total", "User and system CPU time of the process in seconds.", Double(clock()) / 1_000_000),
      ("process_resident_memory_bytes", "Resident memory of the process in bytes.", status?.residentMemory),
      ("process_virtual_memory_bytes", "Virtual memory of the process in bytes.", status?.virtualMemory),
      ("process_open_fds", "Open file descriptors of the process.", openFiles.map { Double($0.count) }),
      ("process_max_fds", "The maximum number of open file descriptors.", Double(ProcessLimits.descriptors)),
      ("process_start_time_seconds", "The start of the process as a Unix time in seconds.", status?.startTime),
    ]
    return values.compactMap { name, help, value in value.map { MetricFamily(name, help, [(KeyValuePairs(), $0)]) } }
  }
}

/// The state of this process in /proc/self/stat.
private struct ProcessStatus {
  /// In bytes.
  let residentMemory: Double
  /// In bytes.
  let virtualMemory: Double
  /// A Unix time in seconds; nil if the start of the system is unknown.
  let startTime: Double?

  init?() {
    // The second field is the name of the program in parentheses. It can contain spaces and parentheses.
    guard let fields = Self.read("/proc/self/stat")?.split(separator: ")").last?.split(separator: " "),
      fields.count > 21, let startTicks = Double(fields[19]), let virtualMemory = Double(fields[20]),
      let residentPages = Double(fields[21])
    else { return nil }
    self.virtualMemory = virtualMemory
    residentMemory = residentPages * Double(sysconf(Int32(_SC_PAGESIZE)))
    // The ticks count from the start of the system.
    let secondsAfterBoot = startTicks / Double(sysconf(Int32(_SC_CLK_TCK)))
    let bootLine = Self.read("/proc/stat")?.split(separator: "\n").first { $0.hasPrefix("btime ") }
    startTime = bootLine.flatMap { Double($0.dropFirst(6)) }.map { $0 + secondsAfterBoot }
  }

  private static func read(_ path: String) -> String? {
    (try? LocalFileSystem().read(path, limit: 1 << 20)).map { String(decoding: $0, as: UTF8.self) }
  }
}
