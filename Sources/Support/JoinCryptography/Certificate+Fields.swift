internal import COpenSSL

extension Certificate {
  /// The values in the name of the subject, for example its organization and common name; empty if it is damaged.
  package var subject: [String] { read { Self.values(of: X509_get_subject_name($0)) } ?? [] }

  /// The values in the name of the issuer; empty if the certificate is damaged.
  package var issuer: [String] { read { Self.values(of: X509_get_issuer_name($0)) } ?? [] }

  /// The host names that the certificate is valid for.
  package var hostNames: [String] {
    read { parsed -> [String] in
      guard let names = X509_get_ext_d2i(parsed, NID_subject_alt_name, nil, nil).map(OpaquePointer.init) else {
        return []
      }
      defer { GENERAL_NAMES_free(names) }
      return (0..<max(0, OPENSSL_sk_num(names))).compactMap { index in
        var type: Int32 = 0
        let name: UnsafeMutableRawPointer? = OPENSSL_sk_value(names, index)
        let value: UnsafeMutableRawPointer? = GENERAL_NAME_get0_value(
          name?.assumingMemoryBound(to: GENERAL_NAME.self), &type)
        return type == GEN_DNS ? Self.text(of: value?.assumingMemoryBound(to: ASN1_STRING.self)) : nil
      }
    } ?? []
  }

  /// Whether the certificate may issue those of servers, and is not a root.
  package var isIntermediate: Bool {
    // libcrypto is slow to parse the hundreds of roots in a bundle, so their names are compared first.
    let content: ArraySlice<UInt8> = DER.contents(of: DER.contents(of: der[...]).first ?? []).first ?? []
    // The fields of version 3 are: version, serial number, algorithm, issuer, validity, subject.
    let fields: [ArraySlice<UInt8>] = DER.contents(of: content)
    return fields.count > 5 && fields[3] != fields[5]
      && read { X509_check_purpose($0, X509_PURPOSE_SSL_SERVER, 1) == 1 } == true
  }

  /// Returns whether the certificate is valid for a host name, also by a wildcard.
  package func isValid(forHost name: String) -> Bool { read { X509_check_host($0, name, 0, 0, nil) == 1 } ?? false }

  private func read<Value>(_ body: (OpaquePointer) -> Value) -> Value? {
    defer { ERR_clear_error() }
    guard let parsed = Libcrypto.decode(der, with: d2i_X509) else { return nil }
    defer { X509_free(parsed) }
    return body(parsed)
  }

  private static func values(of name: OpaquePointer?) -> [String] {
    (0..<max(0, X509_NAME_entry_count(name))).compactMap {
      text(of: X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, $0)))
    }
  }

  private static func text(of string: UnsafePointer<ASN1_STRING>?) -> String? {
    string.map {
      String(
        decoding: UnsafeBufferPointer(start: ASN1_STRING_get0_data($0), count: Int(ASN1_STRING_length($0))),
        as: UTF8.self)
    }
  }
}
