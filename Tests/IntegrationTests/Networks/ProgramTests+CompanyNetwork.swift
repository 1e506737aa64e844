import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite(
    "Lookups with a company's roots, proxies and name servers", .needsNetworkNamespaces, .needs("openssl", "python3"))
  struct CompanyNetwork {
    /// A host with a public server at port 443, a company's server at 444, and a plain one at 80. Each is also a proxy.
    private struct Site {
      let network: NetworkNamespaces
      let program: Program

      /// Returns a wrapper for a system that trusts only the public root. `script` can change its files.
      func system(_ script: String = "") -> [String] {
        Program.isolated(
          "--mount",
          script: """
            mount --bind hosts /etc/hosts; mount --bind resolv.conf /etc/resolv.conf; mount -t tmpfs none /etc/ssl/certs
            cp public.pem /etc/ssl/certs/ca-certificates.crt
            \(script)
            """)
      }

      /// Expects that a lookup finds the address, or else fails with `error`.
      func expect(
        _ url: String, _ variables: [String: String] = [:], script: String = "", error: String? = nil,
        sourceLocation: SourceLocation = #_sourceLocation
      ) async throws {
        let result = try await program.run(
          ["discover", "provider=http url=\(url)"], under: system(script), on: network["me"], variables: variables)
        #expect(result.output == (error == nil ? "10.5.5.5\n" : ""), "\(result)", sourceLocation: sourceLocation)
        if let error { #expect(result.errors.contains(error), sourceLocation: sourceLocation) }
      }
    }

    private func withSite(_ body: (Site) async throws -> Void) async throws {
      try await NetworkNamespaces.with("me") { network in
        func serve(_ arguments: [String], _ body: () async throws -> Void) async throws {
          try await withProcess("python3", [BuiltTool.source("web.py")] + arguments, on: network["me"]) {
            try await $0.waitForLine(containing: "listening")
            try await body()
          }
        }
        try await withTestAuthority { authority in
          try await authority.issue("company", by: "ca", extensions: ["basicConstraints=critical,CA:TRUE"])
          try await authority.issue("inner", by: "company", extensions: ["subjectAltName=DNS:corp.example"])
          try await Program.with { program in
            try program.write(authority.text("ca.pem"), to: "public.pem")
            try program.write(authority.text("company.pem"), to: "company/root.pem")
            try program.write("10.77.0.1 cloud.example corp.example\n", to: "hosts")
            try program.write("nameserver 127.0.0.1\noptions timeout:30 attempts:5\n", to: "resolv.conf")
            try await serve(["443", authority.path("server.pem"), authority.path("server.key")]) {
              try await serve(["444", authority.path("inner.pem"), authority.path("inner.key")]) {
                try await serve(["80"]) { try await body(Site(network: network, program: program)) }
              }
            }
          }
        }
      }
    }

    private let cloud = "https://cloud.example"
    private let company = "https://corp.example:444"
    private let companyFile = ["SSL_CERT_FILE": "company/root.pem"]

    @Test("Each variable replaces only its part of the system's roots, and a root that is copied into a folder counts")
    func roots() async throws {
      try await withSite { site in
        for variables in [companyFile, ["SSL_CERT_DIR": "company"]] {
          for url in [cloud, company] { try await site.expect(url, variables) }
        }
        try await site.expect(company, error: "unknown issuer")
        try await site.expect(company, script: "cp company/root.pem /etc/ssl/certs")
        try await site.expect(cloud, ["SSL_CERT_FILE": "missing.pem"])
        try await site.expect(company, ["SSL_CERT_FILE": "missing.pem"], error: "SSL_CERT_FILE: missing.pem does not")

        let onlyFile = companyFile.merging(["SSL_CERT_DIR": "/dev/null"]) { $1 }
        try await site.expect(company, onlyFile)
        try await site.expect(cloud, onlyFile, error: "unknown issuer")
        try await site.expect("\(cloud) cacert=company/root.pem", error: "unknown issuer")
      }
    }

    @Test("libcurl reads no variable by itself")
    func curlVariables() async throws {
      try await withSite { site in
        let dead = "http://127.0.0.1:1"
        try await site.expect(cloud, ["all_proxy": dead, "ALL_PROXY": dead])
        try await site.expect(cloud, ["https_proxy": dead, "NO_PROXY": "cloud.example"])
        try await site.expect(
          cloud, ["HTTPS_PROXY": dead, "NO_PROXY": "other.example", "no_proxy": "*"], error: "the proxy 127.0.0.1:1")
        try await site.expect(company, ["CURL_CA_BUNDLE": "company/root.pem"], error: "unknown issuer")
        let keys = try site.program.write("", to: "keys.log")
        try await site.expect(cloud, ["SSLKEYLOGFILE": keys])
        #expect(try await runTool("cat", [keys]).isEmpty)
      }
    }

    @Test("An https URL works through an https proxy, and both certificates are verified")
    func httpsProxy() async throws {
      try await withSite { site in
        for path in ["/", "/bare"] {
          try await site.expect(cloud + path, companyFile.merging(["HTTPS_PROXY": company]) { $1 })
        }
        try await site.expect(
          "\(cloud) insecure=true", ["HTTPS_PROXY": company], error: "the proxy corp.example:444 has a certificate that"
        )
        try await site.expect(
          company, ["HTTPS_PROXY": cloud], error: ": corp.example:444 has a certificate that is not")
        try await site.expect("https://other.example", ["HTTPS_PROXY": cloud], error: "for another host name")
        try await site.expect(
          cloud, ["HTTPS_PROXY": "https://corp.example"],
          error: "the proxy corp.example:443 has a certificate for another")
      }
    }

    @Test(
      "A request with a body also names the certificate that was refused",
      arguments: ["", "corp.example:80", "https://cloud.example", "https://corp.example:444"])
    func refusalWithBody(proxy: String) async throws {
      try await withSite { site in
        let result = try await site.program.run(
          ["discover", "provider=aws region=us-east-1 tag.role=server endpoint=\(company)"], under: site.system(),
          on: site.network["me"],
          variables: ["HTTPS_PROXY": proxy, "AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "unused-key"])
        #expect(result.errors.contains("corp.example:444 has a certificate that is not trusted"))
      }
    }

    @Test("Without the last message of TLS, a response without a length is accepted, and one that is too short is not")
    func missingLength() async throws {
      try await withSite { site in
        try await site.expect("\(cloud)/bare")
        try await site.expect("\(cloud)/cut", error: "in the middle of its response")
      }
    }

    @Test("A server is reached although its other addresses are silent")
    func silentAddress() async throws {
      try await withSite { site in
        try await site.network.drop("ip6 daddr fd77::1", at: site.network["me"])
        try await site.expect(cloud, script: "echo fd77::1 cloud.example >>hosts")
      }
    }

    @Test("Long lists of names without an answer hold up no other entry")
    func silentLists() async throws {
      try await withSite { site in
        let me = site.network["me"]
        try await site.network.drop("udp dport 53", at: me)
        let lists = try (1...3).map { list in
          try site.program.write((1...100).map { "silent-\(list)-\($0).example\n" }.joined(), to: "list-\(list)")
        }
        let late = try site.program.write("", to: "late")
        try await site.program.withAgent(
          (lists + [late]).flatMap { ["--retry-join", "provider=file file=\($0) timeout=1s"] },
          under: site.system("echo 10.5.5.6 late.example >>hosts"), on: me
        ) { agent in
          // The calls of the first attempt still have their threads.
          try await agent.waitForLine(containing: "join failed")
          try site.program.write("late.example\n", to: "late")
          try await agent.waitForLine(containing: "10.5.5.6")
        }
      }
    }

    @Test(
      "Entries whose name server is silent hold up no other one", arguments: ["", "10.77.0.1:80", "corp.example:80"])
    func silentNameServer(proxy: String) async throws {
      try await withSite { site in
        let me = site.network["me"]
        try await site.network.drop("udp dport 53", at: me)
        // The system waits longer for these names than the good entry may take.
        let entries = ((1...10).map { "http://silent-\($0).example" } + [cloud]).map { "provider=http url=\($0)" }
        try await site.program.withAgent(
          entries.flatMap { ["--retry-join", $0] }, under: site.system(), on: me, variables: ["HTTPS_PROXY": proxy]
        ) { agent in
          _ = try await agent.waitForLine(containing: "10.5.5.5")
        }
      }
    }
  }
}
