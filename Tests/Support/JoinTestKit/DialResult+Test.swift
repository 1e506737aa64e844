import Glibc
package import JoinDrivers
package import JoinMembership
package import JoinPrimitives
import NIOCore

extension DialResult {
  package static let noRoute: DialResult = SocketFailure(errno: EHOSTUNREACH).result

  /// Returns a failure without a code of its own, like that of a user's driver.
  package static func failed(reason: String) -> DialResult { .failed(.general(reason)) }
  package static func otherCluster(reason: String) -> DialResult { .otherCluster(.otherCluster(reason)) }

  /// The cause and the remedy of a failure; empty for other results.
  package var explanation: Explanation { fault?.explanation ?? Explanation("") }
}

extension SocketFailure {
  package init(errno code: CInt) { self.init(IOError(errnoCode: code, reason: "")) }
}
