import FoundationEssentials
import Glibc

extension Environment {
  /// The variables of this process, and the host name of this machine.
  package static var process: Environment {
    var name = [CChar](repeating: 0, count: Int(HOST_NAME_MAX) + 1)
    let bytes = gethostname(&name, name.count) == 0 ? name.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)) : []
    return Environment(ProcessInfo.processInfo.environment, hostName: String(decoding: bytes, as: UTF8.self))
  }
}
