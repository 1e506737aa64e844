import Synchronization

/// The arguments of this process.
///
/// `CommandLine` reads them from `/proc`, which is missing in a bare chroot. The C library also passes them to the
/// functions in the section `.init_array`, which it calls before `main`.
package enum ProcessArguments {
  private static let storedArguments = Atomic<UInt>(0)

  @used @section(".init_array")
  private static let storeArguments: @convention(c) (Int32, UInt) -> Void = { _, arguments in
    ProcessArguments.storedArguments.store(arguments, ordering: .relaxed)
  }

  /// All arguments, beginning with the name of the program.
  package static var all: [String] {
    guard var next = UnsafePointer<UnsafePointer<CChar>?>(bitPattern: storedArguments.load(ordering: .relaxed)) else {
      return []
    }
    var arguments: [String] = []
    while let argument = next.pointee {
      arguments.append(String(cString: argument))
      next += 1
    }
    return arguments
  }
}

/// The name under which this program runs. Its default files and the commands in its messages have this name.
package enum ProgramName {
  /// The name for an installation beside Dkron, whose own program and folders are named `dkron`.
  private static let sidecar: String = "dkron-sidecar"

  /// Whether the program was started as `dkron-sidecar`.
  package static let isSidecar: Bool = ProcessArguments.all.first?.split(separator: "/").last == sidecar[...]
  /// `dkron-sidecar`, or `dkron` for any other file name.
  package static let current: String = isSidecar ? sidecar : "dkron"
}
