internal import JoinDrivers
internal import NIOCore

/// Runs tasks on the event loop of the UDP socket, so that a packet reaches them without waking another thread.
final class PacketExecutor: TaskExecutor {
  static let shared: PacketExecutor = .init()

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    EventLoops.packets.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}
