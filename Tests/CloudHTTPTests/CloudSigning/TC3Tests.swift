import FoundationEssentials
import JoinPrimitives
import Testing

@testable import CloudHTTP

@Suite("Tencent Cloud signatures (TC3)")
struct TC3Tests {
  /// 2019-02-25T16:44:25Z.
  private static let date = Date(timeIntervalSince1970: 1_551_113_065)

  private func sign(key: AccessKey, date: Date = date) -> SignedRequest {
    TC3(key: key, service: "cvm", apiVersion: "2017-03-12").sign(
      url: "https://cvm.tencentcloudapi.com/", action: "DescribeInstances", region: "ap-guangzhou",
      body: Array(#"{"Limit": 1, "Filters": [{"Values": ["\u672a\u547d\u540d"], "Name": "instance-name"}]}"#.utf8),
      date: date)
  }

  /// Source: https://www.tencentcloud.com/document/product/215/38340
  @Test("The example in Tencent Cloud's documentation has the documented signature")
  func documented() {
    // The asterisks are part of the documented secret.
    let signed = sign(key: AccessKey(id: "AKIDEXAMPLE", secret: Secret("Gu5t9xGARNpq86cd98joQYCN3*******")))
    #expect(
      signed.stringToSign
        == "TC3-HMAC-SHA256\n1551113065\n2019-02-25/cvm/tc3_request\n"
        + "7019a55be8395899b900fb5564e4200d984910f34794a27cb3fb7d10ff6a1e84")
    #expect(signed.signature == "be4f67d323c78ab9acb7395e43c0dbcf822a9cfac32fea2449a7bc7726b770a3")
    #expect(
      signed.headers.last?.value
        == "TC3-HMAC-SHA256 Credential=AKIDEXAMPLE/2019-02-25/cvm/tc3_request, "
        + "SignedHeaders=content-type;host;x-tc-action, Signature=\(signed.signature)")
  }

  @Test("The date in the signature is that of the timestamp in UTC")
  func date() {
    let key = AccessKey(id: "A", secret: Secret("canary-secret"))
    #expect(sign(key: key, date: Self.date + 26_134).stringToSign.contains("\n2019-02-25/"))
    #expect(sign(key: key, date: Self.date + 26_135).stringToSign.contains("\n2019-02-26/"))
  }

  @Test("A session token is sent, but never printed")
  func sessionToken() {
    let signed = sign(key: AccessKey(id: "A", secret: Secret("canary-secret"), sessionToken: Secret("canary-token")))
    #expect(signed.headers.contains { $0.name == "X-TC-Token" && $0.value == "canary-token" })
    #expect(signed.secrets.contains(Secret("canary-token")))
    var dumped = ""
    dump(signed, to: &dumped)
    #expect(!"\(signed) \(dumped)".contains("canary"))
  }
}
