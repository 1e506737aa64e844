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
Requires(pre): /usr/bin/getent /usr/sbin/groupadd /usr/sbin/useradd
Recommends: ca-certificates

%description
%{package_description}

%install
mkdir -p "%{buildroot}"
cd "%{buildroot}"
tar -xpzf "%{package_archive}"
# These files are only for Debian.
rm -r usr/share/lintian usr/share/doc/%{name}/changelog.gz usr/share/doc/%{name}/copyright
install -D usr/share/%{name}/%{name}.yml etc/%{name}/%{name}.yml

%pre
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
/usr/lib/systemd/system/%{name}.service
/usr/lib/sysusers.d/%{name}.conf
/usr/share/%{name}
/usr/share/bash-completion/completions/%{name}
/usr/share/fish/vendor_completions.d/%{name}.fish
/usr/share/zsh/site-functions/_%{name}
%doc /usr/share/doc/%{name}
%doc /usr/share/man/man1/%{name}.1.gz
