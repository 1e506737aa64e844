# shellcheck shell=bash
# Shows the progress and the failures of a command whose output goes into a file. scripts/test and scripts/demo source
# this file. Swift Testing begins a line with ◇ for a start, ✔ for a success, ✘ for a failure, and ➜ for a skip.

# The seconds between two lines of progress in a log. On a terminal, one line changes each second.
progress_interval=30

# Whether the progress is a single line that changes.
is_terminal=false
if [[ -t 1 && ${TERM:-dumb} != dumb ]]; then is_terminal=true; fi

# show TEXT: prints a line above the progress. A command inside `with_progress` may call it.
show() {
  if [ "$is_terminal" = true ]; then printf '\r\033[K' >&3; fi
  printf '         %s\n' "$1" >&3
}

# last_step FILE: prints how many tests have ended while tests run, and otherwise the last line of the output.
# Swift Testing queues all cases at once, and the end of a test waits behind them. Meanwhile, only the number of started
# cases grows.
last_step() {
  awk '
    /^◇ Target / { target = $3 ": " }
    /^◇ Test run started/ { is_testing = 1; started = ended = failed = cases = 0; split("", running) }
    /^(✔|✘) Test run with / { is_testing = 0 }
    /^◇ Test case / { cases++ }
    /^◇ Test .* started\.$/ && !/^◇ Test (run|case) / { started++; running[name(" started\\.$")]++ }
    /^(✔|✘) Test .* (passed|failed) after [0-9.]+ seconds/ {
      ended++
      if (/ failed after [0-9.]+ seconds/) failed++
      running[name("( with [0-9]+ test cases?)? (passed|failed) after [0-9.]+ seconds.*")]--
    }
    NF && !/^remark: / { last = $0 }
    function name(ending, text) { text = $0; sub(/^[^ ]+ Test /, "", text); sub(ending, "", text); return text }
    END {
      if (is_testing) last = target ended " of " started " tests have ended, " failed " failed"
      if (is_testing && started - ended > 3) last = last "; " cases " cases began"
      if (is_testing && started - ended <= 3) for (test in running) if (running[test] > 0) last = last "; " test " runs"
      gsub(/[\001-\037\177]/, " ", last)
      print last
    }' "$1"
}

# with_progress FILE COMMAND...: writes the output of a command into a file, and meanwhile prints its last step.
with_progress() {
  : >"$1"
  # Nothing is written into the pipe. It only closes when the command has ended.
  { { "${@:2}" 2>&1 | cat >>"$1"; } | print_progress "$1"; } 3>&1
}

# print_progress FILE: prints the time and the last step, again and again until the input closes.
print_progress() {
  local start=$SECONDS interval=$progress_interval format='%4d:%02d  %.300s\n' ending='' elapsed
  if [ "$is_terminal" = true ]; then
    interval=1
    ending='\r\033[K'
    format="$ending%4d:%02d  %.70s"
  fi
  # After a timeout, the status of `read` is above 128.
  while read -r -t "$interval" || (($? > 128)); do
    elapsed=$((SECONDS - start))
    # shellcheck disable=SC2059
    printf "$format" $((elapsed / 60)) $((elapsed % 60)) "$(last_step "$1")"
  done
  printf '%b' "$ending"
}

# print_failures FILE: prints the output without the steps that went well. Of more than 400 lines, it prints the first
# and the last 200, and between them up to 100 that begin an error.
print_failures() {
  awk '
    # The arguments of a test case can have several lines.
    /^◇ Test case / { is_case = 1 }
    is_case { is_case = !/ started\.$/; next }
    /^(◇|✔|➜|✘ Suite .* failed after|\[[0-9]+\/[0-9]+\] |remark: |summary: ([0-9T]|failed))/ { next }
    /^(Fetch(ing|ed)|Comput(ing|ed)|Creating working copy|Working copy of) / { next }
    { lines[++count] = substr($0, 1, 2000) }
    END {
      for (number = 1; number <= count; number++) {
        is_error = lines[number] ~ /^✘ .* recorded an issue|error:/
        if (number > 200 && number <= count - 200 && !(is_error && ++errors <= 100)) { omitted++; continue }
        if (omitted) print "[lines left out: " omitted "]"
        omitted = 0
        print lines[number]
      }
    }' "$1"
}
