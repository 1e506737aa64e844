internal import COpenSSL
internal import FoundationEssentials
internal import JoinPrimitives

/// A certificate in the memory of libcrypto, which is freed together with this object.
final class ParsedCertificate {
  let pointer: OpaquePointer

  /// Parses a certificate, with the trust settings of a block `TRUSTED CERTIFICATE`; nil if it is damaged.
  init?(_ certificate: Certificate) {
    guard let pointer = Libcrypto.decode(certificate.der, with: d2i_X509_AUX) else { return nil }
    self.pointer = pointer
  }

  /// Refers to a certificate that libcrypto already has; nil for a null pointer.
  init?(sharing pointer: OpaquePointer?) {
    guard let pointer, X509_up_ref(pointer) == 1 else { return nil }
    self.pointer = pointer
  }

  deinit {
    X509_free(pointer)
  }

  /// The values in the name of the subject, for example its organization and common name.
  var subject: [String] { Self.values(of: X509_get_subject_name(pointer)) }

  /// The values in the name of the issuer.
  var issuer: [String] { Self.values(of: X509_get_issuer_name(pointer)) }

  /// The first and the last second in which the certificate is valid.
  var validity: (start: Date, end: Date) {
    (Self.date(of: X509_get0_notBefore(pointer)), Self.date(of: X509_get0_notAfter(pointer)))
  }

  /// The host names, and then the addresses, among the alternative names of the subject.
  var hosts: [String] {
    guard let names = X509_get_ext_d2i(pointer, NID_subject_alt_name, nil, nil).map(OpaquePointer.init) else {
      return []
    }
    defer { GENERAL_NAMES_free(names) }
    func values(ofType wanted: Int32) -> [[UInt8]] {
      (0..<OPENSSL_sk_num(names)).compactMap { index in
        var type: Int32 = 0
        let value: UnsafeMutableRawPointer? = GENERAL_NAME_get0_value(
          OPENSSL_sk_value(names, index)?.assumingMemoryBound(to: GENERAL_NAME.self), &type)
        return type == wanted ? Self.bytes(of: value?.assumingMemoryBound(to: ASN1_STRING.self)) : nil
      }
    }
    return values(ofType: GEN_DNS).map { String(decoding: $0, as: UTF8.self) }
      + values(ofType: GEN_IPADD).map { IPAddress(bytes: $0)?.description ?? Hex.encode($0) }
  }

  private static func values(of name: OpaquePointer?) -> [String] {
    (0..<max(0, X509_NAME_entry_count(name))).map {
      String(decoding: bytes(of: X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, $0))), as: UTF8.self)
    }
  }

  private static func bytes(of string: UnsafePointer<ASN1_STRING>?) -> [UInt8] {
    string.map { Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data($0), count: Int(ASN1_STRING_length($0)))) }
      ?? []
  }

  private static func date(of time: UnsafePointer<ASN1_TIME>?) -> Date {
    var fields = tm()
    ASN1_TIME_to_tm(time, &fields)
    return Date(timeIntervalSince1970: Double(timegm(&fields)))
  }
}

extension Certificate {
  /// The values in the name of the subject, for example its organization and common name; empty if it is damaged.
  package var subject: [String] { ParsedCertificate(self)?.subject ?? [] }
}
