public import JoinPrimitives

/// An HTTP request that ``CloudClient`` sends.
public struct CloudRequest: HTTPMessage, Sendable {
  /// The method, for example `GET`.
  public var method: String
  /// An absolute http or https URL, percent-encoded.
  public var url: String
  /// All headers except Host, Content-Length, Accept-Encoding and User-Agent, which the client sets.
  public var headers: [(name: String, value: String)]
  /// The body.
  public var body: [UInt8]
  /// The secrets in the URL, headers and body. They are masked in error messages, because a server may repeat them.
  public var secrets: [Secret]
  /// How long the whole exchange may take, until the last byte of the response. The lookup may end it earlier.
  public var timeout: Duration
  /// How long it may take until the server or proxy accepts the connection.
  ///
  /// Together with its tunnel and TLS, a connection has 15 s, or this time if it is longer.
  public var connectTimeout: Duration
  /// The maximum size of the response body after decompression, in bytes.
  public var responseLimit: Int
  /// Whether to connect without a proxy, as metadata services require.
  public var bypassesProxy: Bool
  /// The TLS settings.
  public var tls: TLSOptions
  /// The proxy to use; nil means the one in environment variables such as `HTTPS_PROXY`.
  package var proxy: ProxyOverride?
  /// The Unix socket to connect to instead of the host of the URL.
  package var socketPath: String?
  /// Whether the request contains the password of an account, which repeated refusals may lock.
  package var hasPassword: Bool = false
  /// Whether its Basic authentication has an API key or a client secret, and so no password.
  package var hasBasicKey: Bool = false

  /// Creates a request.
  ///
  /// By default, it has 3 s to connect, and may then take as long as the lookup, up to a day. The body of the response
  /// is limited to 64 MiB.
  public init(
    method: String = "GET", url: String, headers: [(name: String, value: String)] = [], body: [UInt8] = [],
    secrets: [Secret] = [], timeout: Duration = .seconds(86_400), connectTimeout: Duration = .seconds(3),
    responseLimit: Int = 64 << 20, bypassesProxy: Bool = false, tls: TLSOptions = TLSOptions()
  ) {
    self.method = method
    self.url = url
    self.headers = headers
    self.body = body
    self.secrets = secrets
    self.timeout = timeout
    self.connectTimeout = connectTimeout
    self.responseLimit = responseLimit
    self.bypassesProxy = bypassesProxy
    self.tls = tls
  }
}

extension CloudRequest: CustomReflectable {
  /// A mirror without the URL, the headers and the body, which may contain secrets.
  public var customMirror: Mirror { Mirror(self, children: ["method": method]) }
}

/// The TLS settings of a request. Requests with equal settings can share connections.
public struct TLSOptions: Sendable, Hashable {
  /// Root certificates as PEM text, instead of the system's.
  public var rootsPEM: String?
  /// Root certificates as PEM text, in addition to the system's.
  public var additionalRootsPEM: String?
  /// The client certificate chain as PEM text.
  public var certificatePEM: String?
  /// The private key of the client certificate as PEM text.
  public var privateKeyPEM: String?
  /// The name that the server's certificate must contain; nil means the host of the URL.
  public var serverName: String?
  /// Whether to accept any certificate. Only set it if the operator explicitly asks for it.
  public var isInsecure = false

  /// Creates the default settings: the system's root certificates, full verification and no client certificate.
  public init() {}
}

extension TLSOptions: CustomReflectable {
  /// A mirror without certificates and keys.
  public var customMirror: Mirror { Mirror(self, children: ["isInsecure": isInsecure]) }
}

/// A proxy that replaces the one in environment variables such as `HTTPS_PROXY`.
package struct ProxyOverride: Sendable, Hashable {
  /// The proxy's URL, which may contain a user name and password.
  package let url: Secret
  /// The setting that contains the URL, for error messages, for example `proxy-url in config.yml`.
  package let source: String

  /// Creates an override.
  package init(url: Secret, source: String) {
    self.url = url
    self.source = source
  }
}
