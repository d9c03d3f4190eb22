# shellcheck shell=sh
# Checks of fixed strings in files, for tests that have sourced lib.sh. Failures begin with $title, if it is set.
export NAMESPACE=default # for the commands that replisim check prints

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
