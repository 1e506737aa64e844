import JoinDiscovery
import JoinPrimitives
import Testing

/// Tests tables as people and programs export them.
@Suite struct HostTableTests {
  private static let headers: [String] = [
    "Name,IP Address\na,@5/24\nb,@6/24", "Name,Public IP,Private IP\na,@15,@5\nb,@16,@6", "IP address\n@5\n@6",
    "Name,Gateway,BMC IP,IP\na,@1,@15,@5\nb,@1,@16,@6", "VM,Host,ip_address\na,@9,@5\nb,@9,@6",
    "Name,Host\na,@5\nb,@6", "host\n@5\n@6", "#,Name,IP\n1,a,@5\n2,b,@6",
    "# my hosts\n#;Name;IP\n# old\n1;a;@5\n2;b;@6",
    "Name,Notes (a;b|c),IP\na,x,@5\nb,y,@6", "Name,\"IP\naddress\"\na,@5\nb,@6", "Name,IP\na,@5\nName,IP\nb,@6",
    "Hosts,,\n,,\nName,IP,Role\na,@5,x\nb,@6,y", "Server IP list\nExport from @9, today\nName;IP\na;@5\nb;@6",
    ";Name;IP\r\n;a;@5\r\n;b;@6\r\n", ";Our servers;\r\n;;\r\n;Name;IP\r\n;a;@5\r\n;b;@6\r\n", "IP;\n@5;\n@6;",
    "#TYPE Selected.VM\r\n\"Name\",\"IP\"\r\n\"a\",\"@5\"\r\n\"b\",\"@6\"\r\n",
    "Site: Berlin\nRack: 7\nName,IP\na,@5\nb,@6",
    "\u{FEFF}sep=;\r\nName;IP;Preis\r\na;@5;1,5\r\nb;@6;2,5\r\n", ",name,ip\n0,a,@5\n1,b,@6",
    "# name,ip\nIP,Name\n@5,a\n@6,b", "Host,pve1\nName,IP\na,@5\nb,@6",
  ]

  private static let cells: [String] = [
    "Name,Notes,IP\na,\"x\nsee /* this\",@5\nb,\"\"\"y\"\"\nthat */ z\n// old\",@6",
    "Name,IP,Notes\r\na,@5,\"moved\nold address, @99, do not use\"\r\nb,@6,\r\n",
    "Name,Notes,IP\na,\"say \"\"a,\"\"\n, b\",@5\nb,\"\",@6", "Name,Size,IP\na,19\",@5\nb,\"big\" one,@6",
    "Name,Folder,IP\na,\"C:\\\",@5\nb,https://b.example/#x,@6", "Name,IP,Notes\na,@5,x\nb,@6",
    "Name , IP\n a , \"@5\" \n b , @6 # new", "Name,IP\na,\"@5, @6\"", "Name\tNotes\tIP\na\t\t@5\nb\tx, y\t@6",
    "Name,IP\nx,\na,@5\ny,N/A\nz,-\nb,@6\nw,0.0.0.0", "IP,Name\n#@9,x\n@5,a\n// @8,y\n /* @7,z\n@7,z */\n@6,b",
    "Name,IP,Notes\na,@5,\"Todo:\n- new disk\"\nb,@6,", "Rack,IP\n\"#1\",@5\n# 2,@9\n3,@6",
  ]

  private static let programs: [String] = [
    "NAME  PREEMPTIBLE  INTERNAL_IP  STATUS\na                  10.0.0.5     RUNNING\n"
      + "b     true         10.0.0.6     UP",
    "NAME   RESTARTS     IP   NOMINATED NODE\na      2 (3h ago)   @5   <none>\nb   0   @6   <none>\nc   0   <none>   x",
    "\r\nName    IPAddress\r\n----    ---------\r\nlöngest {@5, fe80::1}\r\nc       {}\r\nb       {@6}\r\n",
    "Name Status IP\na up @5\nb up @6", "NAME  IP        ROLE\na     10.0.0.5  x\nc               y\nb     10.0.0.6",
    "ComputerName IPAddress State\n------------ --------- -----\na            10.0.0.5  Not up\nb            10.0.0.6",
    "| Name | IP |\n|:-----|---:|\n| a | `@5` |\n| b | **@6** |", "# Hosts\n\n|#|Name|IP|\n|-|-|-|\n|1|a|@5|\n|2|b|@6|",
    "+------+------+\n| NAME | IPV4 |\n+------+------+\n| a | @5 |\n+------+------+\n| b | @6 |",
    " name | ip\n------+----\n a    | @5\n b    | @6",
  ]

  @Test("The hosts are in the one column with a known title", arguments: headers + cells + programs)
  func known(table: String) async {
    await ListResult(table).expect("@5 @6")
  }

  @Test(
    "If the column is not certain, the error lists the titles, and path= chooses one",
    arguments: [
      (
        "Name,Address,IP\na,Berlin,@5\nb,Paris,@6", "several columns may have the hosts; the titles are 'Name', 'Addr",
        "ip"
      ),
      ("Name,IP,IP\na,@15,@5\nb,@16,@6", "several columns", "3"),
      ("Rechner,Netz\na,@5\nb,@6", "'Rechner', 'Netz'", "2"),
      ("Servers\nLabel;Storage IP\na;@5\nb;@6", "line 2: no column has a title such as IP", "storageip"),
      (";Name;IP-Adresse\r\n;a;@5\r\n;b;@6", "'Name', 'IP-Adresse'", "ipadresse"),
      ("Name  Node IP  BMC  OS\na  @5  @15  Debian 12\nb  @6  @16  Debian 13", "'Node IP'", "nodeip"),
      ("Node,BMC\n@5,@15\n@6,@16", "'Node', 'BMC'", "node"), ("Name  LAN\na  @5\nb  @6", "'Name', 'LAN'", "LAN"),
      ("VM,Host,Role\n@5,pve1,x\n@6,pve1,y", "Host may be the hypervisor; the titles are 'VM', 'Host', 'Role'", "1"),
      ("a,@5,canary\nb,@6,canary", "line 1: no column has a title such as IP; set", "2"),
      ("a Ready @5\nb Ready @6", "line 1: expected one host", "3"), ("#name,ip\na,@5\nb,@6", "line 2: no column", "ip"),
      ("# ip,gateway\n@5,@1\n@6,@1", "line 1: this may be a comment or the header", "ip"),
    ])
  func question(table: String, problem: String, path: String) async {
    let result = await ListResult(table)
    result.expect("", problem: problem)
    #expect(result.problem.contains("path=") && !result.problem.contains("canary"))
    await ListResult(table, "path=\(path)").expect("@5 @6")
  }

  @Test(
    "A path names a column by its title, without regard to case and punctuation, or by its number",
    arguments: [("Name", "a"), ("'bmc ip v4'", "@15"), ("3", "@5"), ("4", nil), ("0", nil), ("host", nil)])
  func path(path: String, hosts: String?) async {
    let result = await ListResult("Name,BMC-IP [v4],IP\na,@15,@5", "path=\(path)")
    result.expect(hosts ?? "", problem: hosts == nil ? "there is no column '\(path)'; the titles are 'Name'" : nil)
  }

  @Test(
    "Without titles, the first row counts too",
    arguments: [("alpha,x\nbeta,y", "alpha beta"), ("web1,x\n@6,y", "@6 web1"), ("@5;@1\n@6;@1", "@5 @6")])
  func withoutTitles(table: String, hosts: String) async {
    await ListResult(table, "path=1").expect(hosts)
  }

  @Test(
    "A column of ports has the gossip ports, unless the entry sets one",
    arguments: [
      ("Port,Host\n7946,@5", true), ("ip,port,gossip_port\n@5,22,7946 # a", true), ("host port\n@5 7946.0", true),
      ("IP,Port\n@5,22", false), ("IP,Port\n@5,1023", false), ("IP,Port\n@5,Gi0/13", false),
      ("IP,Port\n@5,7946.5", false),
    ])
  func ports(table: String, isValid: Bool) async {
    await ListResult(table).expect(isValid ? "@5:7946" : "", problem: isValid ? nil : "set port= to ignore the ports")
    await ListResult(table, "port=8946").expect("@5")
  }

  @Test(
    "A row that does not fit is an error, but the other rows are read",
    arguments: [
      ("Name,Notes,IP\na,\"open,@9\nb,\"x\",@5", "line 2: a quote is not closed"),
      ("Name,Notes,IP\nb,x,@5\na,\"open,@9", "line 3: a quote is not closed"),
      ("note,ip\n\"5 disk,@9\n19\",@5", "line 2: a quote is not closed, or encloses another row"),
      ("Name,Notes,IP\na,\"x\ny\",@5\nb,x, y,@9", "line 4: the table has 3 columns, but the row has 4"),
      ("Name,Gateway,IP,Note\na,@1,@5,\nb,c,@1,@9,", "line 3: the table has 4 columns, but the row has 5"),
      ("Name,IP\na,@5\n(1 row)", "line 3: the table has 2 columns, but the row has 1"),
      ("Name,IP,Role\na,@5,x\nb,", "line 3: the table has 3"),
      ("NAME  STATE  IP\na  up  @5\nb  @9", "line 3: the row is not"),
      ("NAME  STATE  IP\na     up     @5\nb     off", "line 3: the table has 3"),
      ("Name,IP\na,@5\nb,DHCP", "line 3: 'DHCP' is not an IP address"), ("Name,IP\na,@5\nb,#REF!", "line 3: '#"),
      ("Name    IP\nweb1    @5\ndatabase1 @9", "line 3: the row is not aligned"),
      ("Name  IP        BMC\na     @5  @15\nb               @9  # no IP", "line 3: the row is not aligned"),
      ("Name\t\tIP\t\tBMC\na\t\t@5\t\t@15\ndatabase1\t@6\t@9", "line 3: the table has 5"),
      ("| IP | Rack |\n| @5 | 7 |\n| @6 | \" |\n| @9 | \" |\n", "line 3: a quote"),
      ("a,@9\nName,IP\nb,@5", "line 1: an address is above the header"),
      ("Rack,IP\n#1,@9\nA3,@5", "line 2: '#1' may be a cell or a comment"),
      ("Owner,IP\n#N/A,@9\nb,@5", "line 2: '#N/A'"),
      ("Name,IP\na,@5\nb,@9\u{A0}", "the special space U+00A0"),
      ("IP,Note\n@5,x\n@9,\(String(repeating: "x", count: 70_000))", "line 3: the row is longer than 64 KiB"),
    ])
  func mistake(table: String, problem: String) async {
    await ListResult(table).expect("@5", problem: problem)
  }

  @Test(
    "An error shows no row, because that may have a password",
    arguments: ["a.example,root,canary\nb.example,root,x", "[a]\nansible_password=canary", "[a:children]\nb p=canary"])
  func secrets(text: String) async {
    let problem = await ListResult(text).problem
    #expect(problem.hasPrefix("/hosts, line ") && !problem.contains("canary"))
  }

  @Test("A table without rows is empty, but rows without any address are an error")
  func empty() async {
    await ListResult("name,address,port\n").expect("")
    await ListResult("Name,IP\na,\nb,").expect("", problem: "it has no address")
  }

  @Test("A seed has the name of its row, and a cell may have a host name")
  func names() async {
    let result = await ListResult("Name,IP\nweb1,@5\nweb2,web2.example\nme,localhost")
    result.expect("@5 web2.example localhost")
    #expect(result.pages.flatMap(\.seeds).map(\.name) == ["web1"])
  }
}
