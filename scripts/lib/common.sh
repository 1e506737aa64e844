# shellcheck shell=bash
# Definitions for all scripts, which source this file. It also handles --help, and enters the folder of the repository.
# The scripts use the variables.
# shellcheck disable=SC2034

case " $* " in
  *" --help "* | *" -h "*)
    # The help of a script is the comment at its top.
    sed -n '2,/^\([^#]\|$\)/{/^#/s/^# \{0,1\}//p}' "$0"
    exit 0
    ;;
esac

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
cd "$root" || exit 1
tools="$root/.build-tools"
release_program="$root/.build-release/release/dkron"
export PATH="$PATH:/usr/sbin:/sbin"

say() { printf '%s\n' "$*" >&2; }

die() {
  say "$0: $*"
  exit 1
}

unknown_argument() { die "unknown argument '$1'; see $0 --help"; }

# Builds. With WARNINGS_AS_ERRORS=1, also fails if a target imports a module on which it does not depend.
# Huge pages save the compiler page faults.
swift_build() {
  local import_check=()
  if [ "${WARNINGS_AS_ERRORS:-}" = 1 ]; then import_check=(--explicit-target-dependency-import-check error); fi
  GLIBC_TUNABLES=${GLIBC_TUNABLES-glibc.malloc.hugetlb=1} scripts/swift build "${import_check[@]}" "$@"
}

# The folder of the debug build, and further options for the build of the tests. The sanitizers change both.
build_folder=.build
test_build_options=()

# build_tests TARGET...: builds these test targets and no others.
build_tests() {
  local what=(--product dkronPackageTests)
  # These start the program, which is no part of that product.
  if [[ " $* " =~ \ (EndToEnd|Integration)Tests\  ]]; then what=(--build-tests); fi
  DKRON_TEST_TARGETS="$*" swift_build "${what[@]}" --scratch-path "$build_folder" "${test_build_options[@]}"
}

# swift_test OPTION...: runs the tests of the last `build_tests`. Starting them through SwiftPM would take seconds.
swift_test() { NO_COLOR=1 "$build_folder/debug/dkronPackageTests.xctest" --testing-library swift-testing "$@"; }

# compiler_options MODULE: prints the target of a built module, and the options that find its imports.
compiler_options() {
  jq -r --arg name "$1" '
    .swiftCommands[] | select(.moduleName == $name) | "-I", .importPath,
    (.otherArguments | . as $all | range(length) | select($all[.] | IN("-Xcc", "-target")) | $all[., . + 1])
  ' .build/debug/description.json
}

# extract_release COMMIT: writes the files of a release into .build-releases/COMMIT.
extract_release() {
  local folder="$root/.build-releases/$1"
  git cat-file -e "$1^{commit}" 2>/dev/null ||
    die "cannot find the commit $1; use a clone with the whole history, or run 'git fetch --unshallow'"
  mkdir -p "$folder" && git archive "$1" | tar -x -C "$folder"
}

# build_release COMMIT: builds the program of a release as `dkron` in that folder.
build_release() {
  local folder="$root/.build-releases/$1"
  extract_release "$1" &&
    scripts/swift build --disable-index-store --package-path "$folder" --product dkron &&
    cp "$folder/.build/debug/dkron" "$folder/dkron"
}

# package_release COMMIT: builds the packages of a release with its own scripts, in that folder.
package_release() { extract_release "$1" && "$root/.build-releases/$1/scripts/package"; }

# build_tool KIND NAME OPTION...: builds a program of the kind `benchmarks` or `fuzz`, and prints its path.
build_tool() {
  DKRON_TOOLS=$1 scripts/swift build -c release --scratch-path ".build-$1" --product "${@:2}" >&2 || return
  printf '%s\n' "$root/.build-$1/release/$2"
}

# The process IDs of the programs that a script has started.
children=()

# Ends all children, the latest first. Kills those that do not end within three seconds.
stop_children() {
  local index child
  for ((index = ${#children[@]} - 1; index >= 0; index--)); do
    child=${children[index]}
    kill -TERM "$child" 2>/dev/null || continue
    for _ in {1..30}; do
      kill -0 "$child" 2>/dev/null || break
      sleep 0.1
    done
    kill -KILL "$child" 2>/dev/null || true
    wait "$child" 2>/dev/null || true
  done
}
