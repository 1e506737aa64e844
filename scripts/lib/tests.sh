# shellcheck shell=bash
# Selects and runs built tests. scripts/test sources this file, and defines `logs`, a temporary folder.
# shellcheck disable=SC2154

# Without stdbuf, SwiftPM holds back the last lines, which show the progress.
swift_test() { stdbuf -oL scripts/swift test --skip-build --disable-xctest "$@"; }

# tests_in FOLDER...: prints a pattern for the suites in these folders of Tests/EndToEndTests. A file has the name of its
# suite: ProgramTests+Ageing.swift contains ProgramTests/Ageing.
tests_in() {
  printf '^EndToEndTests\\.(%s)(/|$)' \
    "$(cd Tests/EndToEndTests && find "$@" -name '*.swift' -exec basename -s .swift {} + | tr + / | paste -sd '|')"
}

# read_events FILTER: applies a filter of jq to each event of the last run of `run_tests`.
read_events() { jq -r ".payload | $1" "$logs/.events"; }

# How many tests may have a second try, in all stages together. Stages run in subshells, so a file counts them.
second_tries=2

# uses_other_program ID: whether a test of the last run has started Serf, or needs another server or Dkron.
uses_other_program() { grep -qxF -- "$1" "$logs/.serf" || [[ $1 =~ $(tests_in Servers Dkron) ]]; }

# try_again ID...: runs each failed test alone, if all may have a second try. Fails unless they pass.
try_again() {
  local id
  for id in "$@"; do uses_other_program "$id" || return 1; done
  printf '%s\n' "$@" >>"$logs/.tried"
  if (($(wc -l <"$logs/.tried") > second_tries)); then
    printf 'error: no second try, because more than %d tests have failed\n' "$second_tries"
    return 1
  fi
  for id in "$@"; do
    printf '\nRunning again: %s\n' "$id"
    # In the filter, a dot replaces each special character of the ID. The ID stays unique, because it contains the line
    # of the test. An issue of a whole suite has no such ID, so no test runs, and the issue counts as a second failure.
    swift_test --no-parallel --filter "^${id//[^a-zA-Z0-9\/:]/.}\$" | tee "$logs/.again" &&
      grep -q 'Test run with 1 test .*passed' "$logs/.again" || return 1
    printf 'summary: flaky: %s\n' "$id"
  done
}

# run_tests OPTION...: runs tests. Fails if one fails, and `try_again` does not help, or if none was selected.
run_tests() {
  local status=0 summary failures=()
  : >"$logs/.events"
  : >"$logs/.serf"
  SERF_TEST_LIST=$logs/.serf swift_test "$@" --event-stream-output-path "$logs/.events" --event-stream-version 0 ||
    status=$?
  summary=$(read_events 'select(.kind == "runEnded").messages[0].text')
  if [ -z "$summary" ] || [[ $summary == *" with 0 tests "* ]]; then
    # The process crashed, or a test called exit(), possibly with status 0.
    printf 'error: no test was selected, or the test process ended early\n'
    return 1
  fi
  read_events 'select(.kind == "testSkipped" and (.testID | contains(".swift:"))).messages[0].text' |
    sed -E 's/^Test .* skipped:? ?//' | sort | uniq -c | sed -E 's/^ *([0-9]+) /summary: \1 skipped: /'

  mapfile -t failures < <(
    read_events 'select(.kind == "issueRecorded" and .messages[0].symbol == "fail").testID' | sort -u)
  if ((${#failures[@]} > 0)); then
    if try_again "${failures[@]}"; then
      status=0
      summary=${summary/failed after*/passed, ${#failures[@]} of them flaky.}
    else
      printf 'error: failed: %s\n' "${failures[@]}"
    fi
  fi
  printf 'summary: %s\n' "$summary"
  return "$status"
}
