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

# fits CODE LINES: the last run exited with CODE, within this many lines of 120 columns. Commands are never wrapped.
fits()
{
    expect "$1" '' "$title"
    [ "$(wc -l <out.txt)" -le "$2" ] || fail "$title: more than $2 lines: $(cat out.txt)"
    width=$(grep -Ev '^ *(reproduce|explain|shrink|next): ' out.txt | LC_ALL=C.UTF-8 wc -L)
    [ "$width" -le 120 ] || fail "$title: $width columns: $(cat out.txt)"
}
