package import JoinMembership

/// Learns what happens in a node. It does not change how the node runs.
package protocol NodeObserver: Sendable {
  /// Receives each event of the driver.
  func driverDidSend(_ event: MembershipEvent)
  /// Is called when the status contains the result of another attempt.
  func attemptDidEnd()
  /// Receives the error with which `run()` will end, even if a file that hangs delays the end.
  func nodeWillEnd(after error: (any Error)?)
}
