import LocalSystem

/// The realms of Oracle Cloud, which are groups of regions with their own accounts and domain.
enum OCIRealm {
  /// The regions outside of the commercial realm, by domain, as version 2.195 of the SDK for Python has them.
  private static let regions: [String: [String]] = [
    "oraclegovcloud.com": ["us-gov-ashburn-1", "us-gov-chicago-1", "us-gov-phoenix-1", "us-langley-1", "us-luke-1"],
    "oraclegovcloud.uk": ["uk-gov-cardiff-1", "uk-gov-london-1"],
    "oraclecloud8.com": ["ap-chiyoda-1", "ap-ibaraki-1"],
    "oraclecloud9.com": ["me-dcc-muscat-1", "me-ibri-1"],
    "oraclecloud10.com": ["ap-dcc-canberra-1"],
    "oraclecloud14.com": [
      "eu-dcc-dublin-1", "eu-dcc-dublin-2", "eu-dcc-milan-1", "eu-dcc-milan-2", "eu-dcc-rating-1", "eu-dcc-rating-2",
    ],
    "oraclecloud15.com": ["ap-dcc-gazipur-1"],
    "oraclecloud.eu": ["eu-frankfurt-2", "eu-madrid-2"],
    "oraclecloud20.com": ["eu-jovanovac-1"],
    "oraclecloud21.com": ["me-alrayyan-1", "me-dcc-doha-1"],
    "oraclecloud23.com": ["us-somerset-1", "us-thames-1"],
    "oraclecloud24.com": ["eu-crissier-1", "eu-dcc-zurich-1"],
    "oraclecloud26.com": ["me-abudhabi-3", "me-alain-1"],
    "oraclecloud29.com": ["me-abudhabi-2", "me-abudhabi-4"],
    "oraclecloud35.com": ["ap-chuncheon-2", "ap-seoul-2", "ap-suwon-1"],
    "oraclecloud42.com": ["us-ashburn-2", "us-newark-1"],
    "oraclecloud51.com": ["eu-budapest-1"],
    "oraclecloud52.com": ["sa-riodejaneiro-1"],
  ]

  /// Returns the domain of a region. For one that the table lacks, it is `OCI_DEFAULT_REALM` or the commercial domain.
  static func domain(of region: String, in environment: Environment) -> String {
    regions.first { $0.value.contains(region) }?.key ?? environment["OCI_DEFAULT_REALM"] ?? "oraclecloud.com"
  }
}
