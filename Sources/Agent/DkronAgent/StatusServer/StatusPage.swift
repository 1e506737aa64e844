internal import Hummingbird
internal import NIOCore

/// The page for browsers, from `Page/index.html`.
enum StatusPage {
  /// The page needs no other files, so the browser must not load any.
  private static let policy =
    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'; img-src data:"

  static let response = Response(
    status: .ok,
    headers: [
      .contentType: "text/html; charset=utf-8", .contentSecurityPolicy: policy, .cacheControl: "no-cache",
    ],
    body: ResponseBody(byteBuffer: ByteBuffer(bytes: PackageResources.index_html)))
}
