# shellcheck shell=sh
# Checks of fixed strings in files, for tests that have sourced lib.sh. Failures begin with $title, if it is set.

# has FILE TEXT...
has()
{
    holder=$1
    shift
    for text in "$@"; do
        grep -qF -- "$text" "$holder" || fail "${title:+$title: }$holder lacks '$text': $(cat "$holder")"
    done
}

# lacks FILE TEXT...
lacks()
{
    holder=$1
    shift
    for text in "$@"; do
        ! grep -qF -- "$text" "$holder" || fail "${title:+$title: }$holder has '$text': $(cat "$holder")"
    done
}

# prints_as_shown PAGE COUNT: the page's console blocks have at least COUNT commands, and each prints the lines below it.
prints_as_shown()
{
    # shellcheck disable=SC2016 # backticks of Markdown
    sed -n '/^```console$/,/^```$/p' "$1" | grep -v '^```' >shown.txt
    [ "$(grep -c '^\$ ' shown.txt)" -ge "$2" ] || fail "$1 has lost its commands"
    while IFS= read -r line; do
        case $line in
        '$ '*)
            command=${line#??}
            sh -c "$command" >out.txt 2>&1 </dev/null || [ $? -eq 1 ] || fail "$command: $(cat out.txt)"
            ;;
        '' | ...) ;;
        *) grep -qF -- "${line% ...}" out.txt || fail "$command does not print '$line': $(cat out.txt)" ;;
        esac
    done <shown.txt
}
