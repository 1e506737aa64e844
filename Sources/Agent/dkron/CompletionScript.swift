import ArgumentParser
import JoinPrimitives

/// The scripts of `dkron completion`: those of ArgumentParser, with the changes that cloud queries need.
enum CompletionScript {
  /// Returns the script for a shell.
  static func script(for shell: CompletionShell) -> String {
    let script = Dkron.completionScript(for: shell) + "\n"
    func named(_ text: String) -> String { text.replacing("dkron", with: ProgramName.current) }
    return switch shell {
    case .bash: script + named(bashFunction)
    case .zsh: zshReplacements.reduce(script) { $0.replacing(named($1.0), with: named($1.1)) }
    case .fish: fishReplacements.reduce(script) { $0.replacing(named($1.0), with: named($1.1)) }
    default: script
    }
  }

  /// Calls ArgumentParser's function with whole arguments. bash splits them at `=` and `:`, as in `provider=aws`.
  ///
  /// `$2` is the text that bash replaces: a part of the argument, or all of it after an open quote. The program
  /// completes only the last word of a query, so that bash does not evaluate the words before it.
  private static let bashFunction = #"""

    __dkron_complete_arguments() {
        local rest="${COMP_LINE:0:COMP_POINT}" text="${2}" word start
        local -a arguments=()
        for word in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
            start="${rest%%[![:space:]]*}"
            rest="${rest#"${start}"}"
            if [[ -n "${start}" || "${#arguments[@]}" -eq 0 ]]; then
                arguments+=("${rest:0:${#word}}")
            elif [[ "${word}" = '=' && "${arguments[-1]}" = --* && "${arguments[-1]}" != *=* ]]; then
                arguments+=('')
            else
                arguments[-1]+="${rest:0:${#word}}"
            fi
            rest="${rest:${#word}}"
        done
        arguments[0]="${arguments[0]/#\~/"${HOME}"}"
        local -a COMP_WORDS=("${arguments[@]}")
        local -i COMP_CWORD="$((${#arguments[@]} - 1))"

        local argument="${arguments[-1]}"
        if [[ "${argument}" != *provider=* ]]; then
            _dkron "${1}" "${text}" "${arguments[-2]}"
            [[ "${COMPREPLY[0]}" = provider=* ]] && compopt +o filenames -o nospace
            return
        fi
        compopt +o filenames -o nospace
        word="${argument##*[[:space:]\'\"]}"
        _dkron "${1}" "${word}" "${arguments[-2]}"
        # The second key press shows a list, which needs no more than the last words.
        [[ "${COMP_TYPE}" -eq 63 || "${#COMPREPLY[@]}" -eq 0 ]] && return
        if [[ "${#text}" -ge "${#word}" ]]; then
            COMPREPLY=("${COMPREPLY[@]/#/"${text%"${word}"}"}")
        else
            COMPREPLY=("${COMPREPLY[@]#"${word%"${text}"}"}")
        fi
        # bash would close the quote after the only completion.
        [[ "${argument}" = [\'\"]* && "${#COMPREPLY[@]}" -eq 1 ]] && COMPREPLY+=("${COMPREPLY[0]} ")
    }
    complete -o filenames -F __dkron_complete_arguments dkron

    """#

  private static let zshReplacements = [
    // Without `-S ''`, zsh would close the quote after each option. The list shows only the last word of each query.
    (
      #"__dkron_complete "${completions[@]:0:-1}""#,
      #"""
      if [[ "${completions[1]}" = *provider=* ]]; then
                  completions=("${completions[@]:0:-1}")
                  local -a labels=("${(@)completions##* }")
                  compadd -S '' -d labels -a completions
              else
                  __dkron_complete "${completions[@]:0:-1}"
              fi
      """#
    ),
    (#"command_name="${words[1]}""#, #"command_name="${words[1]/#\~/${HOME}}""#),
  ]

  private static let fishReplacements = [
    // The name of the program may contain its path.
    ("set -l unparsed_tokens (__dkron_tokens -pc)", "set -l unparsed_tokens dkron (__dkron_tokens -pc)[2..]"),
    (
      "set -l tokens (__dkron_tokens -p)",
      """
      set -l tokens (__dkron_tokens -p)
          set tokens[1] (string replace -r '^~' ~ -- $tokens[1])
      """
    ),
  ]
}
