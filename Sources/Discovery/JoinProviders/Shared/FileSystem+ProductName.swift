import JoinPrimitives
import LocalSystem

extension FileSystem {
  /// The name that the firmware gives this machine, which often tells its cloud; nil if it cannot be read.
  var productName: String? {
    guard let name = try? read("/sys/class/dmi/id/product_name", limit: 4096) else { return nil }
    return String(String(decoding: name, as: UTF8.self).trimming(while: \.isWhitespace))
  }
}
