import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

/// Tests tables as people and programs export them. `@5` stands for 10.0.0.5, and so on.
@Suite struct HostTableTests {
  private func lookUp(_ table: String, path: String? = nil, options: String = "") async -> (
    found: String, told: [String], skipped: [String: Int]
  ) {
    let lookup = ProviderLookup(files: InMemoryFiles(["/hosts": table.replacing("@", with: "10.0.0.")]))
    var pages: [SeedPage] = []
    var errors: [String] = []
    do throws(DiscoveryError) {
      let query = try lookup.resolve("provider=file file=/hosts \(options)\(path.map { " path='\($0)'" } ?? "")")
      try await query.provider.discover(query.options, in: lookup.context(ScriptedTransport())) { pages.append($0) }
    } catch {
      errors = [error.message]
    }
    let found = (pages.addresses + pages.flatMap(\.hosts).map(\.description)).joined(separator: " ")
    return (found.replacing("10.0.0.", with: "@"), pages.flatMap(\.warnings) + errors, pages.first?.skipped ?? [:])
  }

  private static let titles: [String] = [
    "Name,Status,Primary IPv4\na,Active,@5/24\nb,Active,@6/24", "Hostname;IP-Adresse\na;@5\nb;@6",
    "Server Name,Server IP\na,@5\nb,@6", "Name,IP Addresses\na,@5\nb,@6", "VM,Host,Primary IP Address\na,x,@5\nb,x,@6",
    "Name,Public IP,Private IPv4 addresses\na,198.51.100.1,@5\nb,198.51.100.2,@6",
    "Name,Address,IP\na,1 Main Street,@5\nb,2 Main Street,@6",
    "Name,IP Address,IPv4 Address,IPv6 Address\na,@5/24,@5/24,fd00::5/64\nb,@6/24,@6/24,fd00::6/64",
    "#,Name,IP\n1,a,@5\n2,b,@6", "# my hosts\n#;Name;IP\n# old\n1;a;@5\n2;b;@6", "#\tName\tIP\n1\ta\t@5\n2\tb\t@6",
    "#  Name  IP\n1  a     @5\n2  b     @6", "#name,ip\na,@5\nb,@6", "#ip,gateway\n@5,@1\n@6,@1",
    "Name,Rack #,IP\na,3,@5\nb,4,@6", "Name,Notes (a;b|c),IP\na,x,@5\nb,y,@6", "name,ip # a, b\na,@5\nb,@6",
    "Name,\"IP\naddress\"\na,@5\nb,@6", "Hosts,,\n,,\nName,IP,Role\na,@5,x\nb,@6,y",
    "Name,IP\na,@5\nName,IP\nb,@6", "#TYPE Selected.VM\r\n\"Name\",\"IP\"\r\n\"a\",\"@5\"\r\n\"b\",\"@6\"\r\n",
    "\u{FEFF}sep=;\r\nName;IP;Preis\r\na;@5;1,5\r\nb;@6;2,5\r\n", ",name,ip\n0,a,@5\n1,b,@6",
  ]

  private static let otherAddresses: [String] = [
    "Name,IP Address / Subnet,Public IP\na,@5/24,198.51.100.1\nb,@6/24,198.51.100.2",
    "Name,Gateway,Netmask,IP\na,@1,255.255.255.0,@5\nb,@1,255.255.255.0,@6",
    "Name,BMC IP,iLO,IP\na,@15,@25,@5\nb,@16,@26,@6", "DNS server,NTP,Host\n@2,@3,@5\n@2,@3,@6",
    "Name,Firmware,Agent,IP\na,10.1.2.3,2.4.0.1,@5\nb,10.1.2.4,2.4.0.1,@6",
    "Name,Network,Maske,IP\na,@0/24,255.0.0.0,@5\nb,@0/24,255.0.0.0,@6",
    "VM,Host,IP\na,@9,@5\nb,@9,@6", "Name,IP,Public IP\na,DHCP,@5\nb,DHCP,@6",
    "Name,Notes,IP\na,was @99 until May,@5\nb,,@6",
  ]

  private static let cells: [String] = [
    "Name,Notes,IP\na,\"x\nsee /* this\",@5\nb,\"\"\"y\"\"\nthat */ z\n// old\",@6",
    "Name,IP,Notes\r\na,@5,\"moved\nold address, @99, do not use\"\r\nb,@6,\r\n",
    "Name,Notes,IP\na,\"moved\n\n# ask Kim\n---\n\",@5\nb,,@6",
    "Name,Notes,IP\na,\"say \"\"a,\"\"\n, b\",@5\nb,\"\",@6",
    "Name,Size,IP\na,19\",@5\nb,19\",@6", "Name,Notes,IP\na,'til May,@5\nb,\"big\" one,@6",
    "Name,Folder,IP\na,\"C:\\\",@5\nb,https://b.example/#x,@6", "Name,IP,Notes\na,@5,x, y\nb,@6",
    "Name , IP\n a , \"@5\" \n b , @6 # new", "Name,IP\na,\"@5, @6\"", "Name,IP\na,=\"@5\"\nb,\"['@6']\"",
    "Name,IP\nx,\na,@5\ny,N/A\nz,-\nb,@6\nw,0.0.0.0", "Name\tNotes\tIP\na\t\t@5\nb\tx, y\t@6",
    "Name\t\tIP\na\t\t@5\nlong-name\t@6",
  ]

  private static let programs: [String] = [
    "Name    PowerState    PublicIps     PrivateIps\n------  ------------  ------------  ----------\n"
      + "a       VM running                  @5\nb       VM running    198.51.100.2  @6",
    "NAME  PREEMPTIBLE  INTERNAL_IP  EXTERNAL_IP   STATUS\na                  @5     198.51.100.1  RUNNING\n"
      + "b     true         @6                   RUNNING",
    "NAME   RESTARTS     IP         NODE   NOMINATED NODE\na      2 (3h ago)   @5   x      <none>\n"
      + "b      0            @6   y      <none>\nc      0            <none>     y      <none>",
    "NAME   RESTARTS     IP         NODE   NOMINATED NODE   READINESS GATES\n"
      + "a      2 (3h ago)   @5   x      <none>           <none>\n"
      + "b      0            @6   y      <none>           <none>",
    "\r\nName State   IPAddresses\r\n---- -----   -----------\r\na    Running {@5, fe80::1}\r\n"
      + "c    Off     {}\r\nb    Running {@6}\r\n",
    "NAME   STATE     IP\na      running   @5\nc      off\nb      running   @6", "Name Status IP\na up @5\nb up @6",
    "| Name | IP |\n|:-----|---:|\n| a | `@5` |\n| b | **@6** |", "# Hosts\n\n|#|Name|IP|\n|-|-|-|\n|1|a|@5|\n|2|b|@6|",
    "+------+------+\n| NAME | IPV4 |\n+------+------+\n| a | @5 (eth0) |\n+------+------+\n| b | @6 (eth0) |",
    "┌──────┬────┐\n│ Name │ IP │\n├──────┼────┤\n│ a │ @5 │\n│ b │ @6 │\n└──────┴────┘",
    " name | ip\n------+----\n a    | @5\n b    | @6",
    "Node  Address         Status\na     @5   alive\nb     @6   alive",
  ]

  private static let comments: [String] = [
    "# server, agent\n@5, @6", "# ip name\n@5 a x\n@6 b y\n127.0.0.1 localhost x", "# name,ip\nName,IP\na,@5\nb,@6",
    "Name,IP\n#x,@9\na,@5\nb,@6", "# IP\thostname\n127.0.0.1\tlocalhost\n@5\ta\n@6\tb", "@5 # a, b\n@6 # c, d",
    "Name,IP,Note\na,@5,backs up /* daily\nb,@6,logs in /srv/*/", "Name,Note,IP\na,ticket #12,@5\nb,x // y,@6",
    "Name,IP\n// x,@9\na,@5\n /* y,@8\nz,@7 */\nb,@6",
    "Name,IP // all\na,@5 // was @9, @8\nb,\"@6\" /* new */", "Name Status IP\na up @5 // old\nb up @6",
    "@5 // a, b\n@6 // c, d", "Owner,Name,IP\n#N/A,a,@5\nbob,b,@6", "#,Name,IP\n#1,a,@5\n#2,b,@6",
    "Rack,Name,IP\n#1,a,@5\nA3,b,@6", "#   Name  IP\n#1  a     @5\n#2  b     @6", "#1 was @9\nName,IP\na,@5\nb,@6",
  ]

  @Test(
    "The addresses of the machines are found without a warning",
    arguments: titles + otherAddresses + cells + programs + comments)
  func certain(table: String) async {
    let result = await lookUp(table)
    #expect(result.found == "@5 @6")
    #expect(result.told == [])
  }

  @Test(
    "A row that is commented out counts as skipped, unlike other comments",
    arguments: [
      ("Name,IP\n#x,@9\na,@5\n# y,@8\n# old, unused", "@5", 2), ("ID,Name,IP\n1,a,@5\n#2,b,@6", "@5", 1),
      ("Name  IP\na     @5\n# b     @6\n# two more", "@5", 1), ("#name,ip\na,@5", "@5", nil),
      ("Name,Role\na,x\n#b,y", "a", 1), ("Name,IP\n#a,@5", "", 1),
    ])
  func commentedOut(table: String, found: String, count: Int?) async {
    let result = await lookUp(table)
    #expect(result.found == found)
    #expect(result.told == [])
    #expect(result.skipped["commented out"] == count)
  }

  @Test(
    "The address of another machine does not replace the column whose title names addresses",
    arguments: [
      ("Name,IP,Host\na,203.0.113.5,@200\nb,203.0.113.6,@200", "203.0.113.5 203.0.113.6"),
      ("Name,IP,Server\na,203.0.113.5,@200\nb,203.0.113.6,@201", "203.0.113.5 203.0.113.6"),
      ("name,ip,bastion\na,203.0.113.5,@1\nb,203.0.113.6,@1", "203.0.113.5 203.0.113.6"),
      ("name,address,public ip\na,2001:db8::5,203.0.113.5", "2001:db8::5"),
      ("name,address,host\na,a.example,@200\nb,b.example,@200", "a.example b.example"),
      ("NAME  IP      NODE\na     <none>  @5\nb     <none>  @6", ""),
    ])
  func otherMachine(table: String, found: String) async {
    let result = await lookUp(table)
    #expect(result.found == found)
    #expect(result.told == (found.isEmpty ? ["/hosts contains no address"] : []))
  }

  @Test(
    "A guess causes a warning, whose path= ends it",
    arguments: [
      ("Rechner,Netz\na,@5\nb,@6", "@5 @6", "netz"), ("Name,Endpoint\na,@5\nb,@6", "@5 @6", "endpoint"),
      ("Name,IP,LAN\na,198.51.100.1,@5\nb,198.51.100.2,@6", "@5 @6", "lan"),
      ("Name,Storage IP,IP\na,@15,@5\nb,@16,@6", "@5 @6", "ip"),
      ("Name,Address,Public IP\na,a.example,198.51.100.1\nb,b.example,198.51.100.2", "a.example b.example", "address"),
      ("Name,Address,IP\na,Berlin,@5\nb,Paris,@6", "@5 @6", "ip"),
      ("Name,Public address,IP\na,a.example,@5\nb,b.example,@6", "@5 @6", "ip"),
      ("host,port,bind\na,8946,@1\nb,8947,@1", "a:8946 b:8947", "host"),
      ("Name,Uplink,LAN\na,@1,@5\nb,@1,@6", "@5 @6", "lan"), ("Name,IP,IP\na,@5,@15\nb,@6,@16", "@5 @6", "ip"),
      ("Name,Private IP,Public IP\na,@5,198.51.100.1\nb,,198.51.100.2", "@5", "privateip"),
      ("| ID | Name | Networks |\n| 1 | a | lan=@5 |\n| 2 | b | lan=@6 |", "@5 @6", "networks"),
      ("Name,Build\na,1.2.3.4", "1.2.3.4", "build"), ("Name,Gateway\na,@1\nb,@1", "a b", "name"),
      ("Name,Notes\na,at @5\nb,at @6", "a b", "name"), ("VM,Host\na,x\nb,y", "x y", "host"),
      ("Name,Target\na,a.example\nb,b.example", "a b", "name"),
      ("a,@5,255.0.0.0,@1\nb,@6,255.0.0.0,@1", "@5 @6", "2"),
      ("ID  PRIVATE NET\n1   @5 (lan)", "@5", "privatenet"),
      ("a  Ready  @5\nb  Ready  @6", "@5 @6", "3"), ("a,@5,backs up /* daily\nb,@6,logs in /srv/*/", "@5 @6", "2"),
    ])
  func guess(table: String, found: String, path: String) async {
    let result = await lookUp(table)
    #expect(result.found == found)
    #expect(result.told.count == 1 && result.told.allSatisfy { $0.contains("with path=\(path)") }, "\(result.told)")
    let confirmed = await lookUp(table, path: path)
    #expect(confirmed.found == found)
    #expect(confirmed.told == [])
  }

  @Test(
    "A doubtful column of ports causes a warning, and port= replaces it",
    arguments: [
      ("Name,IP,Port\na,@5,22\nb,@6,22", "@5:22 @6:22", "has '22'; set port="),
      ("Name,IP,Port\na,@5,\nb,@6,Gi0/13", "@5", "has 'Gi0/13'; set port="),
      ("@5 8946\n@6 8947", "@5 @6", "as in 10.0.0.5:8946"),
    ])
  func ports(table: String, found: String, message: String) async {
    let result = await lookUp(table)
    #expect(result.found == found)
    #expect(result.told.contains { $0.contains(message) }, "\(result.told)")
    let replaced = await lookUp(table, options: "port=8946")
    #expect(replaced.found == "@5 @6")
    #expect(!replaced.told.contains { $0.contains("port") }, "\(replaced.told)")
  }

  @Test(
    "A path names a column by its title, without regard to case and punctuation, or by its number",
    arguments: [("Name", "a"), ("BMC-IP [v4]", nil), ("bmc ip v4", "@15"), ("3", "@5"), ("4", nil), ("host", nil)])
  func path(path: String, found: String?) async {
    let result = await lookUp("Name,BMC-IP [v4],IP\na,@15,@5", path: path)
    #expect(result.found == found ?? "")
    #expect(result.told.count == (found == nil ? 1 : 0))
  }

  @Test(
    "Lists, names and YAML need no column of addresses",
    arguments: [
      ("@5,@6\n@7,@8", nil, "@5 @6 @7 @8"), ("a # name, ip\nb", nil, "a b"), ("a,b\nc,d", nil, "a b c d"),
      ("a: @5\nb: @6", "b", "@6"), ("count: 1\nip: [@5, @6]", "ip", "@5 @6"), ("IP\n@5", "ip", "@5"),
      ("version: 1\nnodes:\n  - @5\n  - @6", "nodes", "@5 @6"), ("Exported: today\nName,LAN\na,@5", "lan", "@5"),
      ("servers:\n  [@5, @6]\nagents:\n  [@7]", "servers", "@5 @6"),
      ("@5:1,@6:1\n@5:2,@6:2", nil, "@5:1 @6:1 @5:2 @6:2"), ("@5, @6, @7\n@8, @6", nil, "@5 @6 @7 @8 @6"),
      ("@5, @6\n@7, localhost", nil, "@5 @6 @7 localhost"), ("# IP, comma separated\n@5,@6\n@7,@8", nil, "@5 @6 @7 @8"),
      ("# IPv4, IPv6\n@5,fd00::5\n@6,fd00::6", nil, "@5 fd00::5 @6 fd00::6"), ("a,@5\nb,@6", "2", "@5 @6"),
      ("# ip,gateway\n@5,@1\n@6,@1", "ip", "@5 @6"), ("@5;@1\n@6;@1", "1", "@5 @6"),
      ("ip,port\nlocalhost,8946", nil, "localhost:8946"),
      ("#IPv4,IPv6\n@5,fd00::5\n@6,fd00::6", nil, "@5 fd00::5 @6 fd00::6"),
      ("IP,Gossip port\n@5,946", nil, "@5:946"), ("VM,Role\na,web\nb,db", nil, "a b"),
    ])
  func otherText(text: String, path: String?, found: String) async {
    let result = await lookUp(text, path: path)
    #expect(result.found == found)
    #expect(result.told == [])
  }

  @Test(
    "What cannot be read is reported",
    arguments: [
      ("Name,Notes,IP\na,\"open,@5\nb,\"x\",@6", "@6", "line 2: a quote is not closed"),
      ("Name,Notes,IP\na,\"x\ny\",@5\nb,x, y,@6", "@5", "line 4: the row does not fit"),
      ("Name,Gateway,IP\na,@1,@5\nb,c,@1,@6", "@5", "line 3: the row does not fit"),
      ("Name,IP\na,@5\nb,DHCP", "@5 dhcp", "line 3: 'DHCP' is not an IP address"),
      ("ip,note\n@5,\"5 disk\n@6,x\n@7,19\"\n@8,y", "@5 @8", "line 3 looks like a row"),
      ("ip,note\r\n@5,\"\r\n@6,\"\r\n@7,x", "@5 @7", "line 3 looks like a row"),
      ("name, note, ip\na, \"5 disk, @5\nb, 19\", @6", "@6", "line 2 looks like a row"),
      ("Name,IP\na,@5\n(1 row)", "@5", "line 3: the row does not fit"),
      ("Label,BMC IP\na,@15\nb,@16", "", "has no column of hosts (its titles are 'Label', 'BMC IP')"),
      ("PK\u{3}\u{4}\0", "", "is a spreadsheet or a ZIP archive"), ("Name,IP\na,\nb,", "", "contains no address"),
      ("@5 255.255.255.0", "@5", "'255.255.255.0' is a netmask"), ("NAME\nalpha\nbeta", "alpha beta", "as a title"),
      ("a,@5\nb,@6", "@5 @6 a b", "as with path=2"), ("@1;@5\n@1;@6", "@1 @5 @1 @6", "as with path=2"),
      ("# private IPs, public IPs\n@5,198.51.100.1\n@6,198.51.100.2", "@5 198.51.100.1 @6 198.51.100.2", "path=1"),
      ("Dkron servers, production\n@5, @6\n@7, @8", "@5 @6 @7 @8", "as a title"),
      ("@5, @6\n@7, @888", "@5 @6 @7", "line 2: "),
      ("name\(String(repeating: ",", count: 4000))ip\na", "a", "only the first 256 columns are read"),
      ("Rechner;Rolle\na;b", "a b", "as a title"),
      ("a\nb\nc\nd\ne\nf\nname,ip\ng,@5", "@5 a b c d e f name ip g", "line 7 looks like the titles of a table"),
      ("host a\n  hostname @5", "@5 host a hostname", "line 2 is read as several hosts"),
      ("Name,IP\na,@5\u{200B}", "", #"'10.0.0.5\u{200B}' is not a valid host name: it contains the invisible"#),
      ("web\u{1B}1", "", "the invisible character U+001B"), ("web–1", "", "it contains '–' (U+2013)"),
      ("“@5”", "", "it contains the typographic quote “"), ("[\"@5\",\u{200B}\"@6\"]", "", "character U+200B"),
    ])
  func mistake(text: String, found: String, message: String) async {
    let result = await lookUp(text)
    #expect(result.found == found)
    #expect(result.told.contains { $0.contains(message) }, "\(result.told)")
  }
}
