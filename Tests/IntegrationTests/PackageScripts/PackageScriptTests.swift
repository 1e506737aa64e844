import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// Gives the shell its own system folders, whose changes go to memory. Needs a mount namespace and an empty folder.
private let isolation = #"""
  mount -t tmpfs tmpfs "$PWD"
  cd "$PWD"
  for folder in usr etc; do
    mkdir $folder.changes $folder.work
    mount -t overlay overlay -o "lowerdir=/$folder,upperdir=$folder.changes,workdir=$folder.work" /$folder
  done
  for folder in /var/lib /var/log /run /usr/local; do mount -t tmpfs -o mode=755 tmpfs $folder; done
  """#

/// The commands for the scenarios. The packages have the real scripts, and a text file in place of the program.
private let commands = #"""
  umask 022
  export HOME=$PWD PATH=/usr/sbin:/usr/bin:/sbin:/bin
  rm -rf /etc/dkron* /usr/bin/dkron* /usr/share/dkron* /{etc,usr/lib}/systemd/system/dkron* /etc/dpkg/dpkg.cfg.d
  mkdir -p /var/lib/dpkg /usr/local/bin
  for name in dkron dkron-sidecar; do groupadd --force --system $name; done
  config=/etc/dkron/dkron.yml
  scheduler='github.com/distribworks/dkron/v4/dkron.(*Agent).Start'

  put() { mkdir -p "${1%/*}"; echo "${2:-}" >"$1"; }
  rpm() { command rpm --dbpath /var/lib/rpm --nodeps "$@"; }
  add_jobs() { put /var/lib/dkron/raft/raft.db; }
  add_data() {
    local file
    for file in dkron.{lock,sock} {keyring.json,keyring.json.{encrypt-sha256,history},join/node.json}{,.new}; do
      put /var/lib/$1/$file
    done
  }
  # refused CAUSE COMMAND...: fails unless the command fails with this cause and the remedy.
  refused() {
    if "${@:2}" >output 2>&1; then echo 'the installation has succeeded'; exit 1; fi
    grep "cannot install dkron: .*$1.*; install dkron-sidecar beside" output || { cat output; exit 1; }
  }

  our_files() {
    rm -rf tree
    put tree/usr/bin/$1 'agent with the option sidecar-dkron-config'
    put tree/usr/share/$1/dkron.schema.json
    cp "$root/config/debian/$1.yml" tree/usr/share/$1
  }
  install_deb() {
    printf 'Package: %s\nVersion: %s\nMaintainer: %s\nArchitecture: all\nDescription: test\n' "$@" >tree/DEBIAN/control
    dpkg-deb -Znone --build tree package.deb && dpkg --install package.deb
  }
  our_deb() {
    our_files $1
    mkdir -p tree/DEBIAN tree/etc/$1
    for kind in postinst postrm; do install "$root/config/debian/dkron.$kind" tree/DEBIAN/$kind; done
    if [ $1 = dkron ]; then install "$root/config/debian/dkron.preinst" tree/DEBIAN/preinst; fi
    install_deb $1 1.0.0 "$(sed -n 's/^Maintainer: //p' "$root/config/debian/control")"
  }
  # plain_deb VERSION MAINTAINER PROGRAM CONFFILE: installs a package without scripts. The last two are file contents.
  plain_deb() {
    rm -rf tree
    put tree/usr/bin/dkron "$3"
    if [ -n "$4" ]; then put tree$config "$4"; put tree/DEBIAN/conffiles $config; else mkdir tree/DEBIAN; fi
    install_deb dkron "$1" "$2"
  }
  authors='The dkron authors <authors@dkron.example>'
  early_deb() { plain_deb 0.1.0 "$authors" agent "$(cat "$root/config/debian/dkron.yml")"; }
  unchecked_deb() { plain_deb 0.6.0 "$authors" agent ''; }
  scheduler_deb() { plain_deb ${1:-4.1.2} 'Scheduler <scheduler@example.com>' "$scheduler" 'log-level: info'; }

  our_rpm() {
    our_files $1
    local file
    for file in lib/systemd/system/$1.service lib/sysusers.d/$1.conf share/man/man1/$1.1.gz \
      share/{bash-completion/completions/$1,fish/vendor_completions.d/$1.fish,zsh/site-functions/_$1} \
      share/doc/$1/{changelog.gz,copyright}; do put tree/usr/$file; done
    tar -czf archive.tar.gz -C tree usr
    source "$root/scripts/lib/rpm.sh"
    build_rpm $1 $2 "$PWD/archive.tar.gz" "$PWD/rpm" && rpm --upgrade --oldpackage rpm/RPMS/*/$1-$2-*.rpm
  }
  scheduler_rpm() {
    put tree/usr/bin/dkron "$scheduler"
    put tree$config 'log-level: info'
    printf '%s\n' 'Name: dkron' 'Version: 4.1.2' 'Release: 1' 'Summary: test' 'License: none' %description %install \
      "cp -r $PWD/tree/. %{buildroot}" %files /usr/bin/dkron "%config $config" >scheduler.spec
    rpmbuild -bb --quiet --define "_topdir $PWD/rpm" --define "_tmppath $PWD/rpm" scheduler.spec
    rpm --install rpm/RPMS/*/dkron-4.1.2-*.rpm
  }

  for tool in systemctl systemd-sysusers; do put stubs/$tool '#!/bin/sh'; chmod +x stubs/$tool; done
  sudo() { PATH=$PWD/stubs:$PATH "$@"; }
  # our_archive NAME ACTION [VERSION]: runs the commands of the manual to install, upgrade or remove an archive.
  our_archive() {
    our_files $1
    put tree/usr/share/$1/version ${3:-1}
    put tree/usr/lib/systemd/system/$1.service "$(sed s/dkron/$1/g "$root/config/systemd/dkron.service")"
    mkdir -p .build-package
    (cd tree && find usr -type f | tar -czf ../.build-package/$1_1_all.tar.gz --files-from=-)
    local heading='Upgrade or remove'
    if [ $2 = install ]; then heading=Install; fi
    eval "$(sed -n "/^### $heading the archive/,/^END/p" "$root/docs/installation.md" |
      sed "1,/^...sh/d; s/^name=dkron-sidecar/name=$1/; s/action=upgrade/action=$2/")"
  }
  # spares FILE ACTION: fails unless the archive dkron is refused, and the file and the archive's version stay.
  spares() {
    local before=$(cat $1 /usr/share/dkron/version)
    if our_archive dkron $2 2 2>output; then echo "the $2 has succeeded beside $1"; exit 1; fi
    grep "cannot $2 dkron: " output
    [ "$(cat $1 /usr/share/dkron/version)" = "$before" ]
  }
  """#

/// Why this machine cannot give a shell its own system folders; nil if it can.
private let obstacle: String? = refusal(
  of: #"cd "$(mktemp -d)"; trap 'rmdir "$PWD"' EXIT; unshare --mount sh -ec '\#(isolation)'"#
).map { "cannot mount private system folders: \($0)" }

@Suite("The scripts of the packages", .realTime, .needs("bash", "dpkg", "rpmbuild"), .skipped(because: obstacle))
struct PackageScriptTests {
  struct Scenario: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// Shell commands, each of which must succeed.
    let steps: String
    /// The files and empty folders that remain in the folders for configuration and data.
    let remaining: Set<String>

    init(_ name: String, _ steps: String, leaves remaining: Set<String>) {
      testDescription = name
      self.steps = steps
      self.remaining = remaining
    }
  }

  private static let config = "/etc/dkron/dkron.yml"
  private static let jobs = "/var/lib/dkron/raft/raft.db"

  static let refusals: [Scenario] = [
    Scenario(
      "the scheduler's deb",
      "scheduler_deb; add_jobs; refused 'dkron 4.1.2' our_deb dkron; grep Agent /usr/bin/dkron; "
        + "dpkg --status dkron | grep 'ok installed'", leaves: [config, jobs]),
    Scenario(
      "the scheduler's deb with a version like ours", "scheduler_deb 0.6.0; refused 'dkron 0.6.0' our_deb dkron",
      leaves: [config]),
    Scenario(
      "the scheduler's removed deb", "scheduler_deb; dpkg --remove dkron; refused 'dkron 4.1.2' our_deb dkron",
      leaves: [config]),
    Scenario(
      "the scheduler's deb that has replaced ours",
      "our_deb dkron; rm $config; scheduler_deb; refused 'dkron 4.1.2' our_deb dkron", leaves: [config]),
    Scenario(
      "the scheduler's rpm",
      "scheduler_rpm; add_jobs; refused 'another project' our_rpm dkron 1.0.0; rpm --verify dkron-4.1.2",
      leaves: [config, jobs]),
    Scenario(
      "the scheduler's program without a package",
      "for file in /usr/{,local/}bin/dkron; do put $file $scheduler; refused $file our_deb dkron; "
        + "refused $file our_rpm dkron 1.0.0; rm $file; done", leaves: []),
    Scenario(
      "the scheduler's jobs without a package",
      "add_jobs; refused raft our_deb dkron; refused raft our_rpm dkron 1.0.0; dpkg --purge dkron", leaves: [jobs]),
  ]

  static let upgrades: [Scenario] = [
    Scenario("an early deb", "early_deb; our_deb dkron; our_deb dkron", leaves: [config]),
    Scenario(
      "a removed deb", "early_deb; for _ in 1 2; do dpkg --remove dkron; our_deb dkron; done", leaves: [config]),
    Scenario(
      "an rpm, up and down", "our_rpm dkron 1.0.0; add_jobs; our_rpm dkron 1.1.0; our_rpm dkron 1.0.0",
      leaves: [config, jobs]),
  ]

  static let purges: [Scenario] = [
    Scenario(
      "both packages",
      "for name in dkron dkron-sidecar; do our_deb $name; add_data $name; echo 'encrypt: key' >>/etc/$name/$name.yml; "
        + "dpkg --purge $name; done", leaves: []),
    Scenario("after an early deb", "early_deb; our_deb dkron; add_data dkron; dpkg --purge dkron", leaves: []),
    Scenario(
      "after an earlier deb has replaced the scheduler's",
      "scheduler_deb; add_jobs; unchecked_deb; our_deb dkron; add_data dkron; dpkg --purge dkron",
      leaves: [config, jobs]),
    Scenario(
      "a configuration that was there first", "put $config 'log-level: info'; our_deb dkron; dpkg --purge dkron",
      leaves: [config]),
    Scenario(
      "a later scheduler's jobs", "our_deb dkron; add_data dkron; add_jobs; dpkg --purge dkron",
      leaves: [config, jobs]),
    Scenario(
      "a later scheduler's settings", "our_deb dkron; echo 'server: true' >>$config; dpkg --purge dkron",
      leaves: [config]),
    Scenario(
      "a later scheduler's program",
      "our_deb dkron; dpkg --remove dkron; put /usr/bin/dkron $scheduler; dpkg --purge dkron", leaves: [config]),
    Scenario(
      "a link to another folder",
      "our_deb dkron; put /etc/dkron/own.json; mkdir /var/lib/dkron; ln -s /etc/dkron /var/lib/dkron/join; "
        + "dpkg --purge dkron", leaves: ["/etc/dkron/own.json", "/var/lib/dkron/join"]),
    Scenario(
      "the sidecar beside the scheduler",
      "scheduler_deb; add_jobs; our_deb dkron-sidecar; add_data dkron-sidecar; put /var/lib/dkron-sidecar/notes; "
        + "dpkg --purge dkron-sidecar", leaves: [config, jobs, "/var/lib/dkron-sidecar/notes"]),
  ]

  static let archives: [Scenario] = [
    Scenario(
      "another program or service with the same name",
      "PATH=$PWD/own:$PATH; for file in /usr/{,local/}bin/dkron $PWD/own/dkron /etc/init.d/dkron "
        + "/{etc,usr/lib}/systemd/system/dkron.service; do put $file other; chmod +x $file; spares $file install; "
        + "rm $file; done", leaves: []),
    Scenario("the scheduler's jobs", "add_jobs; spares \(jobs) install", leaves: [jobs]),
    Scenario(
      "a configuration that was there first",
      "put $config other; our_archive dkron install; our_archive dkron remove; grep other $config", leaves: [config]),
    Scenario(
      "a configuration in another format", "put /etc/dkron/dkron.json; our_archive dkron install",
      leaves: ["/etc/dkron/dkron.json"]),
    Scenario(
      "a scheduler that has replaced the archive's files",
      "our_archive dkron install; for file in /usr/bin/dkron /usr/lib/systemd/system/dkron.service; do cp $file ours; "
        + "put $file other; spares $file upgrade; spares $file remove; cp ours $file; done", leaves: [config]),
    Scenario(
      "an upgrade, a removal and a new installation",
      "our_archive dkron install; echo own >>$config; our_archive dkron upgrade 2; grep 2 /usr/share/dkron/version; "
        + "our_archive dkron remove; [ ! -e /usr/bin/dkron ]; our_archive dkron install; grep own $config",
      leaves: [config]),
    Scenario(
      "the sidecar beside the scheduler",
      "scheduler_deb; add_jobs; for step in install upgrade remove; do our_archive dkron-sidecar $step; done; "
        + #"[ -z "$(dpkg --verify dkron)" ]; grep Agent /usr/bin/dkron"#,
      leaves: [config, jobs, "/etc/dkron-sidecar/dkron-sidecar.yml"]),
  ]

  @Test("The manual's commands for the archive replace only its own files", arguments: archives)
  func archive(_ scenario: Scenario) async throws {
    #expect(try await run(scenario) == scenario.remaining)
  }

  @Test(
    "The copy for the sidecar follows a file, but no link or pipe",
    arguments: [
      ("echo new >next; mv next file", "new"), ("echo new >file", "new"), ("rm file", ""),
      ("mv file target; ln -s target file", ""), ("rm file; mkfifo file", ""),
    ])
  func copy(change: String, content: String) async throws {
    let steps = """
      copy() { RUNTIME_DIRECTORY=. "$root/config/systemd/copy-file" file; }
      echo old >file; copy; grep old copy; \(change); copy
      [ "$(cat copy)" = '\(content)' ]
      """
    #expect(try await run(Scenario(change, steps, leaves: [])) == [])
  }

  @Test("The package dkron refuses to replace the scheduler", arguments: refusals)
  func refuses(_ scenario: Scenario) async throws {
    #expect(try await run(scenario) == scenario.remaining)
  }

  @Test("The package dkron replaces its own releases", arguments: upgrades)
  func upgrade(_ scenario: Scenario) async throws {
    #expect(try await run(scenario) == scenario.remaining)
  }

  @Test("A purge deletes only what the package and its agent have written", arguments: purges)
  func purge(_ scenario: Scenario) async throws {
    #expect(try await run(scenario) == scenario.remaining)
  }

  /// Runs the steps in private system folders, and returns the paths that remain.
  private func run(_ scenario: Scenario) async throws -> Set<String> {
    try await withTemporaryFolder { folder in
      let script = """
        root=$1
        cd "$2"
        \(isolation)
        \(commands)
        { \(scenario.steps); } >&2 </dev/null
        find /etc /var/lib -regex '/\\(etc\\|var/lib\\)/dkron.*' '(' ! -type d -o -empty ')'
        """
      let arguments = ["--mount", "--net", "bash", "-euc", script, "bash", BuiltTool.root.path, folder]
      let output = try await runTool("unshare", arguments, within: .seconds(180))
      return Set(output.split(separator: "\n").map(String.init))
    }
  }
}
