import FoundationEssentials
package import LocalSystem

/// A folder with certificates.
package struct CertificateFolder {
  /// Lists a folder as if it were a file with a NUL after each name, so that a caller can stop waiting for it.
  private struct Listing: FileSystem {
    func read(_ path: String, limit: Int) -> [UInt8] {
      ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).flatMap { $0.utf8 + [0] }
    }
  }

  /// The maximum size of a file with certificates, and of all in a folder, in bytes.
  package static let sizeLimit: Int = 16 << 20
  /// The maximum number of files and folders that are read.
  private static let countLimit: Int = 4096

  private let path: String

  /// Refers to the folder at a path. It does not have to exist.
  package init(_ path: String) {
    self.path = path
  }

  /// Returns the content of all readable files with certificates.
  package func pem(in files: any FileSystem, withSubfolders: Bool = false) -> String {
    var paths: [String] = Self.names(in: path).map { "\(path)/\($0)" }
    var pem: String = ""
    for index in 0..<Self.countLimit where index < paths.count {
      do {
        let text = String(
          decoding: try files.readUTF8(paths[index], limit: Self.sizeLimit - pem.utf8.count), as: UTF8.self)
        if text.contains("CERTIFICATE-----") { pem += text + "\n" }
      } catch {
        if error.reason == .timedOut { break }
        if withSubfolders, paths.count < Self.countLimit {
          paths += Self.names(in: paths[index]).map { "\(paths[index])/\($0)" }
        }
      }
      if pem.utf8.count >= Self.sizeLimit { break }
    }
    return pem
  }

  private static func names(in path: String) -> [String] {
    let listing: [UInt8] = (try? TimedFileSystem(Listing()).read(path, limit: .max)) ?? []
    return listing.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }.sorted()
  }
}
