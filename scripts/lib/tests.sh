# shellcheck shell=bash
# Selects and runs built tests. scripts/test sources this file, and defines `logs`, a temporary folder.
# shellcheck disable=SC2154

# Prints the targets of the stage `tests`. The slowest is the last, so that most results arrive early.
default_targets() {
  basename -a Tests/*Tests | grep -vxE '(EndToEnd|Integration)Tests'
  echo EndToEndTests
}

# tests_in FOLDER...: prints a pattern for the suites in these folders of Tests/IntegrationTests. A file has the name of
# its suite: ProgramTests+Ageing.swift contains ProgramTests/Ageing.
tests_in() {
  printf '^IntegrationTests\\.(%s)(/|$)' \
    "$(cd Tests/IntegrationTests && find "$@" -name '*.swift' -exec basename -s .swift {} + | tr + / | paste -sd '|')"
}

# read_events KIND FILTER: applies a filter of jq to each event of this kind in the last run of `run_once`.
read_events() { { grep -F "\"$1\"" "$logs/.events" || true; } | jq -r ".payload | select(.kind == \"$1\") | $2"; }

# run_once OPTION...: runs tests in one process, and sets `outcome` to a sentence about them. Fails if one fails, or if
# none was selected.
run_once() {
  local status=0
  : >"$logs/.events"
  swift_test "$@" --event-stream-output-path "$logs/.events" --event-stream-version 0 3>&- || status=$?
  outcome=$(read_events runEnded '.messages[0].text')
  case $outcome in
    # The process crashed, or a test called exit(), possibly with status 0.
    "") outcome='the test process has ended early' ;;
    *" with 0 tests "*) outcome='no test matches; use the name of a type or function in the code of the tests' ;;
  esac
  if [[ $outcome != "Test run "* ]]; then
    printf 'error: %s\n' "$outcome"
    return 1
  fi
  read_events testSkipped 'select(.testID | contains(".swift:")).messages[0].text' |
    sed -E 's/^Test .* skipped:? ?//' >>"$logs/.skipped"
  read_events issueRecorded 'select(.messages[0].symbol == "fail") | "error: failed: \(.testID)"' | sort -u
  return "$status"
}

# summarize TEXT: prints the summary of a stage, and how many of its tests were skipped for each reason.
summarize() {
  touch "$logs/.skipped"
  sort "$logs/.skipped" | uniq -c | sed -E 's/^ *([0-9]+) /summary: \1 skipped: /'
  rm "$logs/.skipped"
  printf 'summary: %s\n' "$1"
}

# run_tests OPTION...: runs tests like `run_once`, and prints their summary.
run_tests() {
  local status=0 outcome
  run_once "$@" || status=$?
  summarize "$outcome"
  return "$status"
}

# Further options for each run of `run_targets`.
target_options=()

# run_targets SELECTION...: runs one target after the other, and shows each result at once. A selection is the name of
# a target. A dot and a pattern for the rest of a test's ID may follow it.
#
# Swift Testing starts all tests of a process at once, and reports no end until each has had its turn.
run_targets() {
  local selection pattern outcome count=0 failed=()
  for selection in "$@"; do
    printf '◇ Target %s\n' "$selection"
    pattern=${selection#"${selection%%.*}"}
    run_once --filter "^${selection%%.*}\\.${pattern:+.*(${pattern#.})}" "${target_options[@]}" ||
      failed+=("$selection")
    show "$selection: ${outcome#Test run with }"
    if [[ $outcome =~ with\ ([0-9]+)\ test ]]; then count=$((count + BASH_REMATCH[1])); fi
  done
  if [ ${#failed[@]} = 0 ]; then summarize "$count tests passed"; else summarize "failed: ${failed[*]}"; fi
  [ ${#failed[@]} = 0 ]
}
