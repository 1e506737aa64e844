internal import LocalSystem

/// The place from which the sidecar takes the key of its program.
package enum KeyOrigin: Sendable {
  /// Its own setting `encrypt`, at this flag, variable or position.
  case setting(String)
  /// Dkron's configuration file with this path, which may have no key.
  case dkronFile(String)
  /// The keyring file with this path.
  case keyRingFile(String)
}

/// The keys with which the sidecar speaks for its program, and the remedies if they are wrong.
struct ProgramKeys: Sendable {
  /// Nil if there is no key.
  let ring: KeyRing?
  let origin: KeyOrigin
  /// The keyring file that would replace these keys if it existed.
  var missingFile: String?
  /// What messages call them.
  var name: String = "the sidecar's key"

  /// What to do if the program has another key, or has one while the sidecar has none.
  var remedyForOtherKey: String {
    if missingFile != nil { return "correct sidecar-keyring-file, or set encrypt to its current key" }
    return switch origin {
    case .setting where ring == nil:
      "set encrypt to its current key, or sidecar-dkron-config to Dkron's file, and restart the sidecar"
    case .setting: "set encrypt to its current key, and restart the sidecar"
    case .dkronFile:
      "restart Dkron if its file has changed, or give the sidecar encrypt if Dkron gets it from a flag or variable"
    case .keyRingFile: "set sidecar-keyring-file to the file in which this program stores its keys"
    }
  }

  /// What to do if the program has no key.
  var remedyForNoKey: String {
    switch origin {
    case .setting: "remove encrypt, or give it the same key"
    case .dkronFile: "restart Dkron if its file has changed, or correct sidecar-dkron-config"
    case .keyRingFile: "remove sidecar-keyring-file, or give it the same key"
    }
  }

  /// Returns a remedy, followed by the origin of the keys.
  func withOrigin(_ remedy: String) -> String {
    let place: String =
      switch origin {
      case .setting(let place): place
      case .dkronFile(let path), .keyRingFile(let path): FileError.shownPath(path)
      }
    let missing: String? = missingFile.map { "\(FileError.shownPath($0)) does not exist" }
    if ring != nil { return "\(remedy) (\(name) is from \(place)\(missing.map { ", since \($0)" } ?? ""))" }
    if let missing { return "\(remedy) (\(missing))" }
    return if case .dkronFile = origin { "\(remedy) (\(place) has no key)" } else { remedy }
  }
}
