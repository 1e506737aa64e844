import Testing

@testable import DkronAgent

@Suite("The Prometheus text format")
struct PrometheusTextTests {
  @Test("Each metric has its help, type and labels, and metrics without values are missing")
  func families() {
    let families = [
      MetricFamily("a_total", "Counts.", 3),
      MetricFamily("b", "Members.", by: "status", [("alive", 2), ("left", 0)]),
      MetricFamily("c_total", "Two labels.", [(["provider": "aws", "cause": "denied"], 1)]),
      MetricFamily("d_info", "Version.", [(["version": "1.0"], 1)]),
      MetricFamily("e_total", "Nothing yet.", by: "x", []),
      MetricFamily("f_seconds", "A fraction.", [(KeyValuePairs(), 1_797_868_791.25)]),
    ]
    #expect(
      PrometheusText.format(families) == """
        # HELP a_total Counts.
        # TYPE a_total counter
        a_total 3
        # HELP b Members.
        # TYPE b gauge
        b{status="alive"} 2
        b{status="left"} 0
        # HELP c_total Two labels.
        # TYPE c_total counter
        c_total{provider="aws",cause="denied"} 1
        # HELP d_info Version.
        # TYPE d_info gauge
        d_info{version="1.0"} 1
        # HELP f_seconds A fraction.
        # TYPE f_seconds gauge
        f_seconds 1797868791.25

        """)
  }

  @Test("Backslashes and line feeds are escaped, and quotes only in labels")
  func escaping() {
    // The accent and the backslash are one `Character`, but the backslash must still be escaped.
    let family = MetricFamily("a", "A \"quoted\"\nback\\slash.", by: "l", [("\"x\"\n\\\u{0301}é", 1)])
    #expect(
      PrometheusText.format([family])
        == "# HELP a A \"quoted\"\\nback\\\\slash.\n# TYPE a gauge\na{l=\"\\\"x\\\"\\n\\\\\u{0301}é\"} 1\n")
  }

  @Test("The control characters in a member's tag do not reach a terminal")
  func controlCharacters() {
    let family = MetricFamily("a", "A.", by: "l", [("\u{1B}[31m\r\u{202E}", 1)])
    #expect(PrometheusText.format([family]).hasSuffix(#"a{l="\\u{1B}[31m\\r\\u{202E}"} 1"# + "\n"))
  }
}
