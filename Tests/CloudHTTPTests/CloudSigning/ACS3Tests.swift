import FoundationEssentials
import JoinPrimitives
import Testing

@testable import CloudHTTP

@Suite("Alibaba Cloud signatures (ACS3)")
struct ACS3Tests {
  private static let key = AccessKey(id: "YourAccessKeyId", secret: Secret("YourAccessKeySecret"))
  /// 2023-10-26T10:22:32Z.
  private static let date = Date(timeIntervalSince1970: 1_698_315_752)
  private static let nonce = "3156853299f313e23d1673dc12e1703d"

  private func sign(_ url: String, key: AccessKey = key) -> SignedRequest {
    ACS3(key: key, apiVersion: "2014-05-26")
      .sign(method: "POST", url: url, action: "RunInstances", date: Self.date, nonce: Self.nonce)
  }

  @Test("The example in Alibaba Cloud's documentation has the documented signature")
  func documented() {
    let signed = sign(
      "https://ecs.cn-shanghai.aliyuncs.com/?RegionId=cn-shanghai&"
        + "ImageId=win2019_1809_x64_dtc_zh-cn_40G_alibase_20230811.vhd")
    #expect(
      signed.stringToSign
        == "ACS3-HMAC-SHA256\n7ea06492da5221eba5297e897ce16e55f964061054b7695beedaac1145b1e259")
    #expect(signed.signature == "06563a9e1b43f5dfe96b81484da74bceab24a1d853912eee15083a6f0f3283c0")
    #expect(
      signed.headers.last?.value
        == "ACS3-HMAC-SHA256 Credential=YourAccessKeyId,SignedHeaders=host;x-acs-action;x-acs-content-sha256;"
        + "x-acs-date;x-acs-signature-nonce;x-acs-version,"
        + "Signature=06563a9e1b43f5dfe96b81484da74bceab24a1d853912eee15083a6f0f3283c0")
    let headers = Dictionary(signed.headers.map { ($0.name, $0.value) }) { first, _ in first }
    #expect(headers["x-acs-date"] == "2023-10-26T10:22:32Z")
    #expect(headers["x-acs-signature-nonce"] == Self.nonce)
    #expect(headers["x-acs-content-sha256"] == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")
  }

  @Test("Only equivalent URLs have the same signature")
  func equivalentURLs() {
    let signature = sign("https://ecs.example/?a=1&b=%2F").signature
    #expect(sign("https://ECS.example:443/?b=%2F&a=1").signature == signature)
    #expect(sign("https://ecs.example/?a=1&b=%2B").signature != signature)
    #expect(sign("https://ecs.example:8443/?a=1&b=%2F").signature != signature)
    #expect(sign("https://ecs.example/a%20b").signature != sign("https://ecs.example/a%2520b").signature)
  }

  @Test("A session token is signed and sent, but never printed")
  func sessionToken() {
    let key = AccessKey(id: "A", secret: Secret("canary-secret"), sessionToken: Secret("canary-token"))
    let signed = sign("https://ecs.example/", key: key)
    #expect(signed.headers.contains { $0.name == "x-acs-security-token" && $0.value == "canary-token" })
    #expect(signed.headers.last?.value.contains("x-acs-date;x-acs-security-token;x-acs-signature-nonce") == true)
    var dumped = ""
    dump(signed, to: &dumped)
    dump(key, to: &dumped)
    #expect(!"\(signed) \(key) \(dumped)".contains("canary"))
  }
}
