import CloudHTTP
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The identity of the instance that this program runs on, which Oracle Cloud calls an instance principal.
///
/// The auth service exchanges the certificate of the instance for a token. The token belongs to a new key, which signs
/// the requests: https://docs.oracle.com/en-us/iaas/Content/Identity/Tasks/callingservicesfrominstances.htm
struct OCIInstancePrincipal: Sendable {
  /// The metadata of this instance.
  private struct Instance: Decodable {
    struct Region: Decodable {
      let realmDomainComponent: String?
    }

    let canonicalRegionName: String
    let compartmentId: String
    let tenantId: String?
    let regionInfo: Region?
  }

  private struct TokenResponse: Decodable, Sendable {
    let token: String
  }

  private let context: DiscoveryContext
  private let clockSkew: ClockSkew
  private let cachedCredentials: ExpiringValue<OCICredentials>

  init(in context: DiscoveryContext) {
    self.context = context
    clockSkew = .of(OCI.declaration.name, service: "Oracle Cloud", in: context)
    cachedCredentials = OCI.cached("instance", in: context)
  }

  /// Returns a token with its key.
  func credentials() async throws(DiscoveryError) -> OCICredentials {
    let now = clockSkew.serviceDate(from: context.wallClock)
    return try await cachedCredentials.value(now: now, margin: .seconds(120)) { () throws(DiscoveryError) in
      let credentials = try await requestCredentials()
      // A token without a readable expiry date is used for one lookup.
      return (credentials, expires: credentials.token.flatMap(JSONWebToken.expiryDate) ?? now)
    }
  }

  /// Removes the token after a service has refused it, so that the next lookup gets a new one.
  func discardToken() { cachedCredentials.invalidate() }

  private func requestCredentials() async throws(DiscoveryError) -> OCICredentials {
    let instance = try CloudJSON.decode(
      Instance.self, from: Array(try await metadata("instance/", isProbe: true).utf8), provider: OCI.declaration.name)
    let certificates = try await metadata("identity/cert.pem")
    let intermediateCertificates = try await metadata("identity/intermediate.pem")
    let privateKey = Secret(try await metadata("identity/key.pem"))
    let domain: String =
      instance.regionInfo?.realmDomainComponent
      ?? OCIRealm.domain(of: instance.canonicalRegionName, in: context.environment)
    do {
      let certificate = try Certificate.all(in: certificates)[0]
      let fingerprint = Digest.sha256(certificate.der).map { Hex.encode([$0]) }.joined(separator: ":")
      let (key, publicKey) = try await BlockingExecutor.run { () throws(KeyError) in try PrivateKey.generateRSA() }
      let intermediates = try Certificate.all(in: intermediateCertificates).map { Base64.encode($0.der) }
      let request: JSONValue = [
        "certificate": .string(Base64.encode(certificate.der)), "intermediateCertificates": .strings(intermediates),
        "publicKey": .string(Base64.encode(publicKey)), "fingerprintAlgorithm": "SHA256",
      ]
      let named: Substring? = certificate.subject.compactMap { $0.wholeMatch(of: /opc-(?:tenant|identity):(.+)/)?.1 }
        .first
      let instanceCredentials = OCICredentials(
        keyID: "\(named.map(String.init) ?? instance.tenantId ?? "")/fed-x509-sha256/\(fingerprint)",
        key: try PrivateKey(pem: privateKey))
      let token = try await token(
        for: request, from: "https://auth.\(instance.canonicalRegionName).\(domain)/v1/x509",
        signedBy: instanceCredentials)
      return OCICredentials(
        keyID: "ST$\(token.reveal())", key: key, region: instance.canonicalRegionName,
        compartment: instance.compartmentId, domain: domain, token: token)
    } catch let error as DiscoveryError {
      throw error
    } catch {
      let error = error as? KeyError
      throw OCI.error(
        .noCredentials, "cannot use the certificate of this instance\(error.map { ": \($0.message)" } ?? "")",
        // Remedies for a missing or damaged key are about a file, but this one is from the metadata service.
        remedy: error?.code == .unsupported ? error?.remedy ?? "" : "")
    }
  }

  private func token(
    for request: JSONValue, from url: String, signedBy credentials: OCICredentials
  ) async throws(DiscoveryError) -> Secret {
    let client = CloudClient(context, provider: OCI.declaration.name)
    let response = try await retryingAfterRefusal { () throws(DiscoveryError) in
      try await client.json(TokenResponse.self) { () throws(DiscoveryError) in
        try credentials.sign(
          CloudRequest(method: "POST", url: url, body: request.bytes),
          at: clockSkew.serviceDate(from: context.wallClock))
      } classify: { response in
        var classification = OCIClient.classify(response, origin: "the identity of this instance")
        // Neither an option nor a policy has a part in this request.
        if classification?.code == .denied || classification?.code == .configuration { classification?.remedy = "" }
        return classification
      }
    } recover: { error in
      clockSkew.adjust(after: error)
    }
    return Secret(response.token)
  }

  /// Returns the text at a path of the metadata service:
  /// https://docs.oracle.com/en-us/iaas/Content/Compute/Tasks/gettingmetadata.htm
  private func metadata(_ path: String, isProbe: Bool = false) async throws(DiscoveryError) -> String {
    let url = "http://169.254.169.254/opc/v2/\(path)"
    let headers = [(name: "Authorization", value: "Bearer Oracle")]
    let request: CloudRequest =
      isProbe ? .metadataProbe(url, headers: headers) : .metadata(url, headers: headers, in: context)
    do {
      return try await CloudClient(context, provider: OCI.declaration.name, retries: .metadataProbe).text { request }
    } catch {
      // Other clouds have a metadata service at the same address, which refuses the request.
      if Task.isCancelled || error.code == .throttled || error.code == .serverFault { throw error }
      let action = isProbe ? "use the metadata service of Oracle Cloud" : "read the identity of this instance"
      var failure = OCI.error(.unreachable, "cannot \(action): \(error.message)", remedy: "")
      failure.isOutsideCloud = isProbe
      throw failure
    }
  }
}
