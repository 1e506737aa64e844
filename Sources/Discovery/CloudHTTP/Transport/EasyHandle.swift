import CCurl
import JoinCryptography
import JoinDiscovery
import JoinPrimitives

/// The options of one request for libcurl. All of them exist in version 7.76.
final class EasyHandle {
  /// The methods that need no `Content-Length` without a body (RFC 9110, section 8.6).
  private static let methodsWithoutBody: Set<String> = ["GET", "HEAD", "DELETE", "TRACE"]
  /// The headers that the client sets, in lower case.
  private static let ownHeaders: Set<String> = [
    "host", "user-agent", "accept-encoding", "content-length", "transfer-encoding",
  ]

  let pointer: UnsafeMutableRawPointer? = curl_easy_init()
  /// The first error of an option. A request must not be sent without one of them.
  private(set) var result: CURLcode = CURLE_OK
  /// libcurl copies all values but lists.
  private var lists: [UnsafeMutablePointer<curl_slist>?] = []

  deinit {
    curl_easy_cleanup(pointer)
    for list in lists { curl_slist_free_all(list) }
  }

  /// A number that libcurl knows about the transfer.
  subscript(info: CURLINFO) -> Int { get_number(pointer, info) }

  func note(_ code: CURLcode) { if result == CURLE_OK { result = code } }

  /// Sets all options but the callbacks. By default, libcurl follows no redirect and reads no `.netrc`.
  func configure(for route: Route) {
    set(CURLOPT_PROTOCOLS, Int(CURLPROTO_HTTP | CURLPROTO_HTTPS))
    set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1))
    set(CURLOPT_NOSIGNAL, 1)
    set(CURLOPT_CONNECTTIMEOUT_MS, route.setupTimeout.milliseconds)
    set(CURLOPT_MAXAGE_CONN, TransferLoop.idleTimeout.milliseconds / 1000)
    // A login must not be repeated, so it does not risk a kept connection. As in Go, a GET request is always safe.
    if route.request.hasPassword, route.request.method != "GET" { set(CURLOPT_FRESH_CONNECT, 1) }
    setDestination(route)
    setProxy(route)
    setMessage(route)
    if !route.peers.isEmpty { setTLS(route) }
  }

  /// libcurl never resolves a name, since it would wait for a silent name server even after a cancellation.
  private func setDestination(_ route: Route) {
    let url: URLParts = route.url
    // libcurl verifies the name in the URL.
    let name: String = route.peers.first { !$0.isProxy }?.name ?? url.host
    set(CURLOPT_URL, "\(url.scheme)://\(name.bracketed):\(url.port)/")
    // The target is sent as it is, because a signature may cover it. A proxy needs the absolute URL.
    set(CURLOPT_REQUEST_TARGET, route.forwarder == nil ? url.target : "http://\(url.authority)\(url.target)")
    if let path = route.request.socketPath {
      let isAbstract: Bool = path.hasPrefix("\0")
      set(isAbstract ? CURLOPT_ABSTRACT_UNIX_SOCKET : CURLOPT_UNIX_SOCKET_PATH, String(path.trimmingPrefix("\0")))
    } else if route.forwarder == nil {
      let address: IPAddress? = route.proxy == nil ? route.address : nil
      set(CURLOPT_CONNECT_TO, ["::\((address?.description ?? url.hostToResolve).bracketed):\(url.port)"])
    }
  }

  private func setProxy(_ route: Route) {
    // With empty values, libcurl reads no variables.
    set(CURLOPT_NOPROXY, "")
    guard let proxy = route.proxy else { return set(CURLOPT_PROXY, "") }
    let scheme: String = proxy.kind == .socks5 ? "socks5h" : proxy.kind.rawValue
    let login: String? = proxy.user.map { user in
      "\(PercentEncoding.encode(user)):\(PercentEncoding.encode(proxy.password?.reveal() ?? ""))@"
    }
    let host: String = proxy.host.withoutFinalDot
    set(CURLOPT_PROXY, "\(scheme)://\(login ?? "")\(host.bracketed):\(proxy.port)")
    set(CURLOPT_SOCKS5_AUTH, 1)  // CURLAUTH_BASIC: no Kerberos.
    guard let address = route.address.flatMap({ IPAddress(bytes: $0.bytes) }) else { return }
    set(CURLOPT_RESOLVE, ["\(host):\(proxy.port):\(address.description.bracketed)"])
  }

  private func setMessage(_ route: Route) {
    let request: CloudRequest = route.request
    // With a semicolon, libcurl sends an empty header. With only a colon, it leaves out its own one.
    let lines: [String] = request.headers.filter { !Self.ownHeaders.contains($0.name.lowercased()) }.map { header in
      header.value.allSatisfy(\.isWhitespace) ? "\(header.name);" : "\(header.name): \(header.value)"
    }
    let unwanted: [String] = ["Accept:", "Content-Type:", "Expect:"]
    set(CURLOPT_HTTPHEADER, ["Host: \(route.url.authority)", "Accept-Encoding: gzip"] + lines + unwanted)
    // Google's APIs compress a response only if the user agent contains "gzip".
    set(CURLOPT_USERAGENT, "dkron/\(Version.current) (gzip)")
    if !request.body.isEmpty || !Self.methodsWithoutBody.contains(request.method) {
      set(CURLOPT_POSTFIELDSIZE, request.body.count)
      // The further byte keeps an empty body from becoming a null pointer.
      note(set_pointer(pointer, CURLOPT_COPYPOSTFIELDS, request.body + [0]))
    }
    if request.method == "HEAD" { set(CURLOPT_NOBODY, 1) }
    set(CURLOPT_CUSTOMREQUEST, request.method)
  }

  /// The trusted certificates come from `TLSHandshake`, since libcurl 7.76 takes them only from files.
  private func setTLS(_ route: Route) {
    let options: TLSOptions = route.request.tls
    // libcurl uses a connection again only for the same folder. So this path, which cannot exist, keeps the connections
    // of different certificates, keys and logins apart.
    let login: String = route.proxy?.basicCredentials?.reveal() ?? ""
    let identity: [UInt8] = Digest.sha256(route.peers.flatMap(\.digest) + login.utf8)
    for option in [CURLOPT_CAPATH, CURLOPT_PROXY_CAPATH] { set(option, "/dev/null/\(Hex.encode(identity))") }
    for option in [CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO] { note(set_pointer(pointer, option, nil)) }
    for option in [CURLOPT_SSLVERSION, CURLOPT_PROXY_SSLVERSION] { set(option, Int(CURL_SSLVERSION_TLSv1_2)) }
    // A resumed session would not be verified.
    set(CURLOPT_SSL_SESSIONID_CACHE, 0)
    if options.isInsecure {
      set(CURLOPT_SSL_VERIFYPEER, 0)
      set(CURLOPT_SSL_VERIFYHOST, 0)
      set(CURLOPT_SSLVERSION, Int(CURL_SSLVERSION_TLSv1_0))
      set(CURLOPT_SSL_CIPHER_LIST, "DEFAULT:@SECLEVEL=0")
    }
    if let pem = options.certificatePEM { set(CURLOPT_SSLCERT_BLOB, pem: pem) }
    if let pem = options.privateKeyPEM { set(CURLOPT_SSLKEY_BLOB, pem: pem) }
    // Without a passphrase, libcurl crashes on a key that needs one.
    set(CURLOPT_KEYPASSWD, "")
  }

  private func set(_ option: CURLoption, _ number: Int) { note(set_number(pointer, option, number)) }

  private func set(_ option: CURLoption, _ text: String) { note(set_pointer(pointer, option, text)) }

  private func set(_ option: CURLoption, _ lines: [String]) {
    let list: UnsafeMutablePointer<curl_slist>? = lines.reduce(nil) { curl_slist_append($0, $1) }
    lists.append(list)
    note(set_pointer(pointer, option, list))
  }

  /// Passes the blocks of a PEM text, without the spaces and line breaks that OpenSSL does not accept.
  private func set(_ option: CURLoption, pem: String) {
    var bytes: [UInt8] = Array("\(PEMBlock.all(in: pem).map(\.text).joined())\n".utf8)
    bytes.withUnsafeMutableBytes { bytes in
      let blob = curl_blob(data: bytes.baseAddress, len: bytes.count, flags: UInt32(CURL_BLOB_COPY))
      withUnsafePointer(to: blob) { note(set_pointer(pointer, option, $0)) }
    }
  }
}
