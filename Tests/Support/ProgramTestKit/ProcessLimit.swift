import Testing

/// A resource limit of a process, with the minimum value that docs/limits.md promises to be enough.
enum ProcessLimit: String, CaseIterable, CustomTestStringConvertible {
  case descriptors = "nofile"
  case threads = "nproc"

  var testDescription: String { rawValue }
  /// The minimum for an agent under `wrapper`, which gives it one core.
  var minimum: Int { self == .descriptors ? 256 : 42 }
  var cause: String { self == .descriptors ? "Too many open files" : "the limit of threads and processes is reached" }
  var remedy: String { self == .descriptors ? "ulimit -n" : "ulimit -u" }

  /// Returns a wrapper that runs a program with this limit. The limit of threads counts all processes of a user except
  /// root, so the program gets a user of its own, who may use all files.
  func wrapper(_ value: Int, user: Int = Int.random(in: 100_000..<2_000_000_000)) -> [String] {
    let oneCore = #"exec taskset -c "$(taskset -cp $$ | grep -o '[0-9]*$')" "$@""#
    return ["sh", "-c", oneCore, "sh", "prlimit", "--\(rawValue)=\(value)"]
      + ["setpriv", "--reuid=\(user)", "--regid=\(user)", "--clear-groups"]
      + ["--inh-caps=+dac_override", "--ambient-caps=+dac_override"]
  }
}
