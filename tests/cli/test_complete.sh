#!/bin/sh
# Shell completion offers exactly what the program accepts. Each installed shell completes real command lines.
# usage: test_complete.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
folder=$sources/sim/cli/completion
cp -r "$sources/scenarios/clock" . && mkdir bin && ln -s "$program" bin/replisim
PATH=$scratch/bin:$PATH

# ---- The program ----
# offers WORD... -- CANDIDATE
offers()
{
    line=
    while [ "$1" != -- ]; do line="$line $1" && shift; done
    grep -q "^$2	" out.txt || grep -qx -- "$2" out.txt || fail "no $2 behind$line: $(head -n 5 out.txt)"
}
run --complete ""
for command in $("$program" --help | sed -n 's/^  \([a-z][-a-z0-9]*\)   *[a-z].*/\1/p'); do
    offers "" -- "$command"
    "$program" --complete "$command" - >options.txt
    # Each command accepts every option in its help text.
    "$program" "$command" --help | grep -Eo '^  -[-a-z0-9]+' | sort -u | while read -r option; do
        grep -q "^$option	" options.txt || echo "$command has no $option"
    done >missing.txt
    [ ! -s missing.txt ] || fail "not offered: $(cat missing.txt)"
done

# An option with several lines in the help text is offered once.
for command in $("$program" --complete "" | cut -f 1); do
    "$program" --complete "$command" - | cut -f 1 | sort | uniq -d >twice.txt
    [ ! -s twice.txt ] || fail "$command offers twice: $(cat twice.txt)"
done
run --complete node --faults ""
offers node --faults -- :lua

# ---- Shells ----
# Each line has the typed text, a bar, and the expected completion.
cat >lines.txt <<'LINES'
replisim sw|sweep
replisim run --check-d|--check-determinism
replisim run --check-h|--check-hashes
replisim run --set release=arc-26.0|release=arc-26.09
replisim run clock/jump_b|clock/jump_back_replay.lua
replisim run clock/set_back.lua --config replication_pull_w|replication_pull_workers=
replisim describe query-comp|query-complete
replisim describe clock-jump-b|clock-jump-back-replay
replisim list prop|properties
replisim list scenarios kuber|kubernetes
replisim ne|new
replisim fuzz fetch_c|fetch_client
replisim node --role rea|reader
replisim node --faults clock/jump_b|clock/jump_back_replay.lua
replisim report --gate stale|stale.max=
replisim report --at-most lag.p99|lag.p99=
LINES
cut -d '|' -f 2 lines.txt >expected.txt

# complete_SHELL FOLDER: prints what each line's last word becomes.
complete_bash()
{
    bash --norc --noprofile -c '
        . "$1/replisim.bash"
        while IFS="|" read -r COMP_LINE _; do
            COMP_POINT=${#COMP_LINE}
            _replisim
            # bash replaces only the text after the last "=".
            typed=${COMP_LINE##* }
            [[ $typed == *=* ]] && COMPREPLY=("${typed%=*}=${COMPREPLY[0]}" "${COMPREPLY[@]:1}")
            echo "${COMPREPLY[@]}"
        done <lines.txt' bash "$1"
}
complete_fish()
{
    # shellcheck disable=SC2016 # fish expands it
    fish --no-config -c '
        source $argv[1]/replisim.fish
        while read -d "|" typed _
            complete -C $typed | string replace -r "\t.*" "" | string join " "
        end <lines.txt' "$1"
}
# zsh completes only on a terminal, so it gets one. Ctrl-T prints the line.
complete_zsh()
{
    zsh -f -c '
        zmodload zsh/zpty
        zpty shell zsh -f -i
        zpty -w shell "PS1= PROMPT_EOL_MARK= fpath=($1 \$fpath); autoload -Uz compinit; compinit -u -d $PWD/dump"
        zpty -w shell "show() { print -r -- \"<\$BUFFER>\"; BUFFER= }; zle -N show; bindkey \"^I\" complete-word \"^T\" show; print rea\"\"dy"
        zpty -r shell text "*ready*"
        while IFS="|" read -r typed _; do
            zpty -w -n shell "$typed"$'"'\\t\\C-t'"'
            zpty -r shell text "*<*>*"
            text=${${text##*<}%%>*}
            print -r -- ${${text% }##* }
        done <lines.txt
        zpty -d shell' zsh "$1"
}
for shell in bash fish zsh; do
    command -v "$shell" >/dev/null || continue
    "complete_$shell" "$folder" >out.txt 2>err.txt || :
    cmp -s expected.txt out.txt || fail "$shell: $(diff expected.txt out.txt) $(head -n 3 err.txt)"
done

finish
