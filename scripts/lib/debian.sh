# shellcheck shell=bash
# Creates Debian root file systems for the long tests. scripts/install sources this file and calls `build_debian`.

# common.sh defines `tools`. mmdebstrap replaces `$1` in the hooks.
# shellcheck disable=SC2154,SC2016

# Prints a line of sources.list for each Debian repository of this system.
debian_sources() {
  command -v apt-get >/dev/null || return 0
  apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' \
    'Created-By: Packages' 'Origin: Debian' 'Component: main' | sort -u
}

# Prints the RUN commands of the last stage in the Dockerfile.
image_commands() {
  awk '/^FROM / { commands = "" }
    sub(/^RUN /, "") { inside = 1 }
    inside { commands = commands $0 "\n"; inside = /\\$/ }
    END { printf "%s", commands }' Dockerfile
}

# build_debian_root NAME OPTION...: creates .build-tools/debian/NAME with mmdebstrap. Does nothing if the folder exists
# and was created with the same options.
build_debian_root() {
  local folder="$tools/debian/$1" recipe="${*:2}"
  if [ "$(cat "$folder.recipe" 2>/dev/null)" = "$recipe" ]; then return; fi
  say "Building $folder"
  mkdir -p "$tools/debian"
  as_root rm -rf "$folder" "$folder.recipe"
  # The first hook avoids a dependency on Perl. The second one deletes the host name of this machine, which mmdebstrap
  # copies, and the manuals and translations, which the base image of the Dockerfile does not have either.
  debian_sources | as_root mmdebstrap --quiet --variant=minbase "${@:2}" \
    --hook-dir=/usr/share/mmdebstrap/hooks/maybe-merged-usr \
    --customize-hook='cd "$1" && rm -r etc/hostname usr/share/doc usr/share/locale usr/share/man' '' "$folder" - ||
    return
  printf '%s\n' "$recipe" >"$folder.recipe"
}

# Creates `image`, the file system of the container image without the program.
build_debian_image() { build_debian_root image --customize-hook="chroot \"\$1\" sh -ec '$(image_commands)'"; }

# Also creates `machine`, a system with systemd and the libraries of the Debian package. The tests can then install the
# package without a network.
build_debian() {
  if [ -z "$(debian_sources)" ]; then
    say "This system has no Debian repository, so the tests of the package and the container image are skipped"
    return
  fi
  build_debian_image || return
  build_debian_root machine \
    --include=systemd-sysv,dbus,iproute2,libcurl4,libexpat1,libssl3,libstdc++6,libyaml-0-2,zlib1g
}
