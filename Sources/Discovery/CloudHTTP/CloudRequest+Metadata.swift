package import JoinDiscovery

// Metadata services are on this machine or next to it, so they accept a connection at once, or never.
extension CloudRequest {
  /// Creates a request for a metadata service that is known to exist. It may have to get credentials from elsewhere
  /// first, so it has more time than a probe.
  package static func metadata(
    _ url: String, headers: [(name: String, value: String)] = [], in context: DiscoveryContext
  ) -> CloudRequest {
    var request = metadataProbe(url, headers: headers)
    // The request ends before the lookup, which can then name the cause, or use credentials that have not expired yet.
    request.timeout = min(.seconds(15), context.timeLimit * 9 / 10)
    return request
  }

  /// Creates a request for a metadata service that may not exist. Outside of its cloud, a firewall may accept the
  /// connection and stay silent.
  package static func metadataProbe(
    _ url: String, headers: [(name: String, value: String)] = [], timeout: Duration = .seconds(2)
  ) -> CloudRequest {
    CloudRequest(
      url: url, headers: headers, timeout: timeout, connectTimeout: .seconds(1), responseLimit: CloudClient.textLimit,
      bypassesProxy: true)
  }
}
