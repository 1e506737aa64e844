# The packages dkron and dkron-sidecar, each from its archive. scripts/lib/rpm.sh defines the macros package_*.

# The files are already stripped and compressed.
%global __os_install_post %{nil}
%global debug_package %{nil}
# Both packages have the same executable, so these links would conflict.
%global _build_id_links none
%global _binary_payload w6.gzdio

Name: %{package_name}
Version: %{package_version}
Release: 1
Summary: %{package_summary}
License: Apache-2.0
# rpmbuild adds the libraries and their symbol versions.
Requires(pre): /usr/bin/getent /usr/bin/grep /usr/sbin/groupadd /usr/sbin/useradd
Recommends: ca-certificates

%description
%{package_description}

%install
mkdir -p "%{buildroot}"
cd "%{buildroot}"
tar -xpzf "%{package_archive}"
# These files are only for Debian.
rm -r usr/share/doc/%{name}/changelog.gz usr/share/doc/%{name}/copyright
install -D usr/share/%{name}/%{name}.yml etc/%{name}/%{name}.yml

%pre
%if "%{name}" == "dkron"
# The Dkron scheduler has the same names for its package, program, unit and folders, so this package must not be
# installed over it. config/debian/dkron.preinst has the same checks.
refuse() {
  echo "cannot install dkron: $1; install dkron-sidecar beside the Dkron scheduler instead," \
    "or $2 if you no longer need it" >&2
  exit 1
}
# A Go program contains the names of its functions, even if it is stripped.
check_program() {
  if grep -qsF 'dkron.(*Agent' "$1"; then
    refuse "$1 is the Dkron scheduler, and this agent runs no jobs" "remove that file"
  fi
}
# A script cannot safely query rpm's database, so this one looks for a file that every release of this package has.
if ! [ -e /usr/share/dkron/dkron.schema.json ]; then
  # The argument counts the installed versions, including this one.
  if [ "$1" -gt 1 ]; then refuse "it would replace another project's package of that name" "remove that package"; fi
  check_program /usr/local/bin/dkron
  if [ -e /var/lib/dkron/raft ]; then
    refuse "/var/lib/dkron/raft contains the scheduler's jobs, and this agent would take over /var/lib/dkron" \
      "move that folder away"
  fi
fi
check_program /usr/bin/dkron
%endif
# The configuration needs its group before rpm has unpacked the file for systemd-sysusers.
getent group %{name} >/dev/null || groupadd --system %{name} || exit
getent passwd %{name} >/dev/null ||
  useradd --system --gid %{name} --home-dir /var/lib/%{name} --shell /usr/sbin/nologin --comment "%{name} agent" %{name}

%post
# The unit stays disabled, because the machine first needs its configuration.
if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi

%preun
# The argument is the number of versions that remain: 0 for a removal, and 1 for an upgrade.
if [ "$1" = 0 ] && command -v systemctl >/dev/null; then
  systemctl --quiet --no-reload disable %{name}.service || true
  if [ -d /run/systemd/system ]; then systemctl stop %{name}.service || true; fi
fi

%postun
if [ -d /run/systemd/system ]; then
  if [ "$1" = 0 ]; then systemctl daemon-reload; else systemctl try-restart %{name}.service; fi || true
fi

%files
%defattr(-, root, root, 755)
%dir /etc/%{name}
# It can contain a key, so only root and the agent can read it.
%config(noreplace) %attr(640, root, %{name}) /etc/%{name}/%{name}.yml
/usr/bin/%{name}
/usr/lib/systemd/system/%{name}*.service
%if "%{name}" == "dkron-sidecar"
/usr/lib/systemd/system/dkron.service.d
%endif
/usr/lib/sysusers.d/%{name}.conf
/usr/share/%{name}
/usr/share/bash-completion/completions/%{name}
/usr/share/fish/vendor_completions.d/%{name}.fish
/usr/share/zsh/site-functions/_%{name}
%doc /usr/share/doc/%{name}
%doc /usr/share/man/man1/%{name}.1.gz
