import JoinDiscovery
import JoinPrimitives

/// The way of a request to its host: the proxy, and the peers with which it uses TLS.
struct Route: Sendable {
  let request: CloudRequest
  let url: URLParts
  /// The proxy; nil for a direct connection.
  let proxy: ProxyServer?
  /// The peers in the order of their handshakes: an https proxy, and then the host.
  var peers: [TLSPeer] = []
  /// The address of the proxy, or else of the host; nil if that has no name.
  var address: IPAddress?

  /// Chooses the proxy. Throws if a part of the request could change the meaning of the rest.
  init(_ request: CloudRequest, rules: ProxyRules) throws(HTTPTransportError) {
    // Old versions of libcurl overrun a buffer if they pass a longer name to a SOCKS proxy (CVE-2023-38545).
    guard let url = URLParts(request.url), url.hostToResolve.utf8.count <= 255 else {
      throw HTTPTransportError(.badURL, "the URL of a request is not an absolute http or https URL")
    }
    self.request = request
    self.url = url
    if request.bypassesProxy || request.socketPath != nil {
      proxy = nil
    } else if let own = request.proxy {
      proxy = try ProxyServer(own.url.reveal(), from: own.source)
    } else {
      proxy = try rules.proxy(for: url)
    }
    if let fault = request.fault { throw HTTPTransportError(.malformed, "the request to \(host) failed: \(fault)") }
    if let proxy, proxy.kind == .https {
      // The options of an entry do not apply to the proxy.
      peers.append(try TLSPeer(proxy.host, label: "the proxy \(proxy.address)", options: TLSOptions(), isProxy: true))
    }
    if usesTLS { peers.append(try TLSPeer(request.tls.serverName ?? url.host, label: host, options: request.tls)) }
  }

  /// The host and port of the URL, or the Unix socket, for messages.
  var host: String { request.socketPath.map { "the socket \($0)" } ?? url.hostAndPort }

  var usesTLS: Bool { url.scheme == "https" }

  /// The proxy if it reads the request and sends it to the host. Otherwise, a proxy opens a tunnel.
  var forwarder: ProxyServer? { usesTLS || proxy?.kind == .socks5 ? nil : proxy }

  /// The time for a connection with its tunnel and handshakes. These are quick, however slow the service is.
  var setupTimeout: Duration { max(.seconds(15), request.connectTimeout) }
}

extension CloudRequest {
  /// What RFC 9110 forbids in the request. The text has no value, since that may be secret.
  fileprivate var fault: String? {
    guard method.isHTTPToken else { return "invalid method" }
    guard headers.allSatisfy(\.name.isHTTPToken) else { return "invalid header field names" }
    let hasControls: Bool = headers.contains { header in
      header.value.utf8.contains { $0.isControlASCII && $0 != UInt8(ascii: "\t") }
    }
    return hasControls ? "invalid header field values" : nil
  }
}
