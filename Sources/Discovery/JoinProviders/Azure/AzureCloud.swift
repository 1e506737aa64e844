import CloudHTTP
import JoinDiscovery

/// An Azure cloud. The raw values are the names that Terraform uses, where it has one.
enum AzureEnvironment: String, Sendable, CaseIterable {
  case worldwide = "public"
  case usGovernment = "usgovernment"
  case china
  case bleu
  case delos

  /// Finds a cloud by its name in Terraform, in the Azure CLI or in the SDK for Go, in any letter case.
  init?(rawValue: String) {
    let name: String = rawValue.lowercased()
    let matches: [AzureEnvironment] = Self.allCases.filter { [$0.rawValue, "azure\($0.rawValue)cloud"].contains(name) }
    guard let match = matches.first ?? ["azurecloud": .worldwide, "azureusgovernment": .usGovernment][name] else {
      return nil
    }
    self = match
  }

  var cloud: AzureCloud {
    switch self {
    case .worldwide:
      AzureCloud(
        authority: "https://login.microsoftonline.com/", endpoint: "https://management.azure.com/",
        audience: "https://management.core.windows.net/")
    case .usGovernment:
      AzureCloud(
        authority: "https://login.microsoftonline.us/", endpoint: "https://management.usgovcloudapi.net/",
        audience: "https://management.core.usgovcloudapi.net")
    case .china:
      AzureCloud(
        authority: "https://login.chinacloudapi.cn/", endpoint: "https://management.chinacloudapi.cn/",
        audience: "https://management.core.chinacloudapi.cn")
    case .bleu, .delos:
      AzureCloud(sovereignIn: self == .bleu ? "fr" : "de")
    }
  }

  /// Finds a cloud by the URL of its Microsoft Entra ID; nil if the URL is unknown.
  init?(authority: String) {
    if authority == "https://login.partner.microsoftonline.cn/" {
      // Azure China has two URLs for sign-ins.
      self = .china
    } else if let environment = Self.allCases.first(where: { $0.cloud.authority == authority }) {
      self = environment
    } else {
      return nil
    }
  }
}

/// The URLs of a cloud.
struct AzureCloud: Sendable, Hashable {
  /// The URL of Microsoft Entra ID, ending in a slash.
  var authority: String
  /// The URL of the Azure Resource Manager, ending in a slash.
  var endpoint: String
  /// The audience of access tokens for the Azure Resource Manager.
  let audience: String
}

extension AzureCloud {
  /// The remedy for a token of the wrong cloud.
  static let remedy: String = "check environment= and AZURE_AUTHORITY_HOST: the tenant may belong to another cloud"

  /// Creates the national cloud of a partner of Microsoft, whose URLs differ only in their top-level domain.
  fileprivate init(sovereignIn country: String) {
    let endpoint = "https://management.sovcloud-api.\(country)/"
    self.init(authority: "https://login.sovcloud-identity.\(country)/", endpoint: endpoint, audience: endpoint)
  }

  /// Returns whether the options leave it open which cloud is meant.
  static func isOpen(in options: ResolvedOptions) -> Bool {
    !options.isPresent(Azure.environment) && options[Azure.authorityHost] == nil
  }

  /// Selects a cloud by `environment`, or else by `authority_host`, and replaces its URLs with those in the options.
  /// `fallback` is the cloud if neither selects one.
  init(_ options: ResolvedOptions, fallback: AzureEnvironment = .worldwide) {
    let environment = options.isPresent(Azure.environment) ? options[Azure.environment] : nil
    let authority = options[Azure.authorityHost]?.base
    let environmentOfAuthority = authority.flatMap { AzureEnvironment(authority: $0) }
    self = (environment ?? environmentOfAuthority ?? fallback).cloud
    // If `environment` selects a cloud, AZURE_AUTHORITY_HOST must not send the client secret to another one.
    if let authority, environment == nil || options.origin(of: Azure.authorityHost).isFromEntry {
      self.authority = authority
    }
    if let endpoint = options[Azure.endpoint] { self.endpoint = endpoint.base }
  }
}
