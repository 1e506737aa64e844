import Synchronization

/// The arguments of this process.
///
/// `CommandLine` reads them from `/proc`, which is missing in a bare chroot. The C library also passes them to the
/// functions in the section `.init_array`, which it calls before `main`.
enum ProcessArguments {
  private static let storedArguments = Atomic<UInt>(0)

  @used @section(".init_array")
  private static let storeArguments: @convention(c) (Int32, UInt) -> Void = { _, arguments in
    ProcessArguments.storedArguments.store(arguments, ordering: .relaxed)
  }

  /// All arguments, beginning with the name of the program.
  static var all: [String] {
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
