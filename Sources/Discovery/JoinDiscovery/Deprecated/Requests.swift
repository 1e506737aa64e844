// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations of the first release. Their messages name the replacements, which have the documentation.

@available(*, deprecated, message: "use CloudRequest, and send it with CloudClient")
@_documentation(visibility: internal)
public typealias HTTPRequest = CloudRequest

@_documentation(visibility: internal)
extension CloudRequest {
  @available(*, deprecated, message: "use the labels timeout, connectTimeout and responseLimit")
  @_disfavoredOverload
  public init(
    method: String = "GET", url: String, headers: [(name: String, value: String)] = [], body: [UInt8] = [],
    deadline: Duration = .seconds(15), connectDeadline: Duration = .seconds(3), bodyLimit: Int = 64 << 20,
    bypassesProxy: Bool = false, tls: TLSOptions = TLSOptions(), proxy: ProxyOverride? = nil
  ) {
    self.init(
      method: method, url: url, headers: headers, body: body, timeout: deadline, connectTimeout: connectDeadline,
      responseLimit: bodyLimit, bypassesProxy: bypassesProxy, tls: tls)
    self.proxy = proxy
  }

  @available(*, deprecated, renamed: "timeout")
  public var deadline: Duration {
    get { timeout }
    set { timeout = newValue }
  }

  @available(*, deprecated, renamed: "connectTimeout")
  public var connectDeadline: Duration {
    get { connectTimeout }
    set { connectTimeout = newValue }
  }

  @available(*, deprecated, renamed: "responseLimit")
  public var bodyLimit: Int {
    get { responseLimit }
    set { responseLimit = newValue }
  }
}

extension HTTPBody {
  @available(*, deprecated, message: "use CloudClient, which reads the body")
  @_disfavoredOverload
  public init(makePull: @escaping @Sendable () -> (() async throws -> [UInt8]?)) { self.init(makeReader: makePull) }
}
