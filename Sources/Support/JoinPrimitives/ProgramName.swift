import Synchronization

/// The name of the program in its default files, and in the commands that its messages suggest.
///
/// It is `dkron`, unless the `main` function of that program sets it. The libraries never look at their process.
package enum ProgramName {
  /// The name for an installation beside Dkron, whose own program and folders are named `dkron`.
  private static let sidecar: String = "dkron-sidecar"
  private static let hasSidecarName: Atomic<Bool> = Atomic(false)

  /// Whether the program was started as `dkron-sidecar`.
  package static var isSidecar: Bool { hasSidecarName.load(ordering: .relaxed) }
  /// `dkron-sidecar`, or `dkron` for any other file name.
  package static var current: String { isSidecar ? sidecar : "dkron" }

  /// Takes the name from the path of the program. Call it first, because defaults and help texts keep the name.
  package static func set(from path: String) {
    hasSidecarName.store(isSidecar(path: path), ordering: .relaxed)
  }

  /// Returns whether a program that is started with this path is `dkron-sidecar`.
  package static func isSidecar(path: String) -> Bool { path.split(separator: "/").last == sidecar[...] }
}
