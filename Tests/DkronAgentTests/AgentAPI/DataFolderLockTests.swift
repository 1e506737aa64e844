import Foundation
import JoinTestKit
import Logging
import Testing

@testable import DkronAgent

@Suite("The lock of a data folder")
struct DataFolderLockTests {
  private let log = LogCapture()

  @Test("A second agent cannot use the folder until the first one has ended, and the error contains its process ID")
  func secondAgent() async throws {
    try await withTemporaryFolder { folder in
      let data = "\(folder)/new"
      var first = try DataFolderLock.acquire(in: data, logger: log.logger)
      #expect(first != nil)
      let failure = #expect(throws: CommandFailure.self) { try DataFolderLock.acquire(in: data, logger: log.logger) }
      #expect(failure?.code == .temporary)
      let process = ProcessInfo.processInfo.processIdentifier
      let error = "cannot use data-dir '\(data)': another agent (process \(process)) uses it; stop that agent, or use"
      #expect(failure?.message.hasPrefix(error) == true)
      first = nil
      #expect(try DataFolderLock.acquire(in: data, logger: log.logger) != nil)
      #expect(log.entries.isEmpty)
    }
  }

  @Test("An agent can start without a lock if the folder cannot be created")
  func invalidFolder() throws {
    #expect(try DataFolderLock.acquire(in: "/proc/dkron/data", logger: log.logger) == nil)
  }

  @Test("An agent can start without a lock if the lock file cannot be opened, and logs a warning")
  func invalidLockFile() async throws {
    try await withTemporaryFolder { folder in
      let path = "\(folder)/\(DataFolderLock.fileName)"
      try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
      #expect(try DataFolderLock.acquire(in: folder, logger: log.logger) == nil)
      #expect(log.texts(.warning).first?.hasPrefix("cannot lock data-dir '\(folder)': Is a directory") == true)
    }
  }
}
