# shellcheck shell=bash
# Names what is built from the current folder. scripts/release and scripts/package source this file.

# Runs git for this folder, and never for a repository above it. The files may belong to another user, as in a
# container.
own_git() { git --git-dir=.git "$@"; }

has_history() { own_git rev-parse --quiet --verify HEAD &>/dev/null; }

# Prints the commit, with -dirty after uncommitted changes. Prints nothing outside of a clone.
source_commit() {
  if has_history; then own_git describe --always --abbrev=12 --exclude='*' --dirty; fi
}

# Prints the latest time of a commit in the history, in seconds since 1970. Unlike the time of the last commit, it
# never goes back if a clock was wrong. In a source archive, the files have the time of its commit.
source_time() {
  if has_history; then own_git log --format=%ct | sort -n | tail -n 1; else date -r Package.swift +%s; fi
}

# package_version VERSION: prints VERSION+TIME.COUNT.gCOMMIT, which is later for a later commit. The time comes first,
# because a shallow clone cannot count all commits, and a source archive has only the time.
package_version() {
  local commit=
  if has_history; then commit=.$(own_git rev-list --count HEAD).g$(own_git rev-parse --short=7 HEAD); fi
  printf '%s+%s%s\n' "$1" "$(date -u -d "@$(source_time)" +%Y%m%d%H%M%S)" "$commit"
}
