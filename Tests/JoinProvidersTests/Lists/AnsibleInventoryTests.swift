import Testing

@Suite struct AnsibleInventoryTests {
  private static let inventories = [
    """
    ; the cluster
    localhost ansible_connection=local
    [all]
    one:2222 ansible_host=@1 ansible_port=2222 note="a #b"
    @2:22
    other ansible_host=@3 logs=/a/*
    [servers] # the first
    one
    [agents:hosts]
    @2 # ansible_host=x
    [dkron:vars]
    proxy = a.example
    [dkron:children]
    servers
    agents # the others
    """,
    """
    all:
      hosts:
        one: {ansible_host: @1}
      children:
        dkron:
          hosts:
            one:2222:
            @2:
          vars: {proxy: a.example}
        others:
          hosts:
            other: {ansible_host: @3}
    """,
    """
    {"_meta": {"hostvars": {"one": {"ansible_host": {"__ansible_unsafe": "@1"}}, "other": {"ansible_ssh_host": "@3"}}},
     "all": {"children": ["ungrouped", "dkron", "others"]}, "dkron": {"hosts": ["one", "@2"]},
     "others": {"hosts": ["other"]}}
    """,
  ]

  @Test("A path names a group, and the ports of SSH are ignored", arguments: inventories)
  func groups(text: String) async {
    await ListResult(text).expect("@1 @2 @3")
    await ListResult(text, "path=dkron").expect("@1 @2")
    await ListResult(text, "path=dkorn").expect("", problem: "path=")
  }

  @Test(
    "A variable of Ansible makes a text an inventory, and may give the address",
    arguments: [
      ("a ansible_host=b", "b"), ("a\tansible_ssh_host='b'", "b"), (#"a ansible_host="b" ansible_host=c"#, "c"),
      ("a ansible_hosts=b", "a"), ("a ansible_user= my_ansible_host=b", "a"), ("a x='y ansible_host=b'", "a"),
      ("a ansible_host=b\na ansible_host=c\na", "c"), ("a ansible_host=localhost\nb", "b"),
    ])
  func variable(text: String, hosts: String) async {
    await ListResult(text).expect(hosts)
  }

  @Test(
    "A range stands for its values",
    arguments: [
      ("w[9:10]", "w9 w10"), ("w[009:010]", "w009 w010"), ("w[0:5:2]", "w0 w2 w4"), ("w[1:30:20]", "w1 w21"),
      ("w[99999:99999]", "w99999"), ("[x:z].a", "x.a y.a z.a"), ("[a:b]-[1:2].x", "a-1.x a-2.x b-1.x b-2.x"),
      ("w[1:2]:22", "w1 w2"), ("@[1:2]", "@1 @2"), ("[fd00::1]:22", "fd00::1"),
    ])
  func range(pattern: String, hosts: String) async {
    await ListResult("[web]\n\(pattern)").expect(hosts)
  }

  @Test(
    "A line that Ansible rejects is an error, also in another group",
    arguments: [
      "w[2:1]", "w[1:a]", "w[a:1]", "w[1:]", "w[1]", "w[009:10]", "w[1:2:0]", "w[1:2", "w[1] ansible_host=@9",
      "w" + String(repeating: "[0:9]", count: 5), "w @9", "w ansible_host @9", "w ansible_host = @9", "w note='a",
      "w: ansible_host=@9", "[b c]\nw=1", "[b:var]", "[b] ; c", "[]", "[b:vars]",
    ])
  func rejectedLine(line: String) async {
    await ListResult("[a]\n@1\n[other]\n\(line)", "path=a").expect("@1", problem: "/hosts, line 4: ")
  }

  @Test(
    "Other mistakes in an inventory are errors, too",
    arguments: [
      ("[a]\n@1\n[b ]\n@9", "line 3: expected [GROUP]"), ("[a]\n@1\n[a:vars]\n@9", "line 4: expected KEY=VALUE"),
      ("[a]\n@1\n[a:children]\nb", "line 4: this group is not defined"),
      ("[a]\n@1\nb ansible_host=", "line 3: the host is empty"),
      ("a:\n  hosts: {@1: ~}\n  host: {@9: ~}", "'host' in the group 'a'"),
      ("a:\n  hosts: {@1: ~}\nb:\n  hosts: [@9]", "'hosts' in the group 'b'"),
      ("a:\n  hosts: {@1: ~}\nb: @9", "'b' is a string, not a mapping"),
      ("a:\n  hosts: {@1: ~, b: {ansible_host: [@9]}}", "ansible_host of 'b' is a list"),
    ])
  func mistake(text: String, problem: String) async {
    await ListResult(text, "path=a").expect("@1", problem: problem)
  }
}
