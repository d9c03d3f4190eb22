# Completion of replisim in bash, which loads it by itself from share/bash-completion/completions. The program says what may
# follow (sim/cli/commands/complete.c).
_replisim()
{
    local line=${COMP_LINE:0:COMP_POINT} word rest typed
    local -a words
    # bash parts words at "=" and ":", the program does not.
    read -ra words <<<"$line"
    [[ $line != *[[:space:]] ]] || words+=("")
    typed=${words[-1]}
    COMPREPLY=()
    while IFS=$'\t' read -r word rest; do
        case $word in
        :files) mapfile -t -O "${#COMPREPLY[@]}" COMPREPLY < <(compgen -f -- "$typed") ;;
        :folders) mapfile -t -O "${#COMPREPLY[@]}" COMPREPLY < <(compgen -d -- "$typed") ;;
        :lua) mapfile -t -O "${#COMPREPLY[@]}" COMPREPLY < <(compgen -d -- "$typed"; compgen -f -X '!*.lua' -- "$typed") ;;
        "$typed"*) COMPREPLY+=("$word") ;;
        esac
    done < <("${words[0]/#\~/$HOME}" --complete "${words[@]:1}" 2>/dev/null)
    # Names get a blank behind them, folders a slash; a key goes on with its value.
    [[ ${#COMPREPLY[@]} -ne 1 || ${COMPREPLY[0]} != *= ]] || compopt -o nospace 2>/dev/null
    compopt -o filenames 2>/dev/null
    # Only what is behind the last "=" or ":" is replaced.
    if [[ $typed == *[=:]* ]]; then
        COMPREPLY=("${COMPREPLY[@]#"${typed%"${typed##*[=:]}"}"}")
    fi
}
complete -F _replisim replisim
