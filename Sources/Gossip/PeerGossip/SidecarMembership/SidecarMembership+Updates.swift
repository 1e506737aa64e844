internal import GossipCore
internal import JoinMembership

/// Settings in the program's own file that differ from those that the sidecar uses.
package struct ProgramUpdate: Sendable {
  /// How the address in the file differs from the one in use.
  package enum AddressChange: Sendable {
    case unchanged, replaced, removed
  }

  let configuration: SidecarConfiguration
  let addressChange: AddressChange
  let onAdoption: @Sendable () -> Void

  /// Creates an update. The sidecar calls `onAdoption` when the program has answered with the new settings.
  package init(
    _ configuration: SidecarConfiguration, addressChange: AddressChange, onAdoption: @escaping @Sendable () -> Void
  ) {
    self.configuration = configuration
    self.addressChange = addressChange
    self.onAdoption = onAdoption
  }
}

// Following the program's file. Its values count only once the program answers with them, so a file that is half
// written, or edited long before a restart, changes nothing.
extension SidecarMembership {
  /// Reads the program with the settings in its file, after those in use have failed, and keeps them if that works.
  ///
  /// Throws `MembershipError` or `CancellationError`.
  func requestUpdatedState(after failure: MembershipError) async throws -> ProgramState {
    guard let update = try await readUpdate(after: failure) else { throw failure }
    let new = update.configuration
    let state: ProgramState
    do {
      state = try await ProgramState(
        at: new.find(last: nil), label: new.label, keys: new.readKeys(), last: machine.program, transport: transport)
    } catch {
      // A program that is gone from its address will start at the new one, so the error there matters.
      throw update.addressChange != .unchanged && failure.code == .unavailable ? error : failure
    }
    // The address may not be written yet, and another program on this machine may have the default port.
    if update.addressChange == .removed, let last = machine.program, last.record.name != state.record.name {
      throw failure
    }
    configuration = new
    update.onAdoption()
    // After a quick restart, nothing else may show that the program needs another join.
    if machine.failure == nil {
      let restart = MembershipError(failure.code, "it has restarted with other settings", remedy: "")
      await handle(.readFailed(restart))
    }
    return state
  }

  private func readUpdate(after failure: MembershipError) async throws(MembershipError) -> ProgramUpdate? {
    guard let updates else { return nil }
    do {
      return try await updates()
    } catch {
      var both = MembershipError(failure.code, "\(failure.message), and \(error.message)", remedy: error.remedy)
      both.isPortClosed = failure.isPortClosed
      throw both
    }
  }
}
