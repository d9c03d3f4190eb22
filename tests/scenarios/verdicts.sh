#!/bin/sh
# Runs scenarios as the given releases with every seed from A to B, and compares each run with the verdict in the
# scenario's header. Prints how often each property was violated. verdicts.awk describes the syntax of a verdict.
#
# usage: sh tests/scenarios/verdicts.sh PROGRAM A B RELEASES STORY.lua...
#   RELEASES  names with spaces between them, or "all"
# Exit codes: 0 all runs ended as the headers say, 1 some did not, 2 the command is wrong.
set -eu

if [ $# -lt 5 ]; then
    echo "usage: sh tests/scenarios/verdicts.sh PROGRAM A B RELEASES STORY.lua..." >&2
    exit 2
fi
program=$1
first=$2
last=$3
releases=$4
shift 4
all_releases=$("$program" list releases | cut -d ' ' -f 1 | tr '\n' ' ')
[ "$releases" != all ] || releases=$all_releases

runs=$(mktemp)
table=$(mktemp)
trap 'rm -f "$runs" "$table"' EXIT INT TERM

for story in "$@"; do
    for release in $releases; do
        for seed in $(seq "$first" "$last"); do
            code=0
            "$program" matrix "$story" --release "$release" --seed "$seed" >"$table" || code=$?
            [ "$code" -ne 2 ] || exit 2
            # The row follows the heading, which the notice of a preview may precede.
            row=$(sed -n '/^scenario  *result /{n;s/^[^ ]*  *//p;q;}' "$table")
            printf '%s\t%s\t%s\t%s\n' "$story" "$release" "$seed" "$row" >>"$runs"
        done
    done
done
awk -v releases="$all_releases" -f "$(dirname "$0")/verdicts.awk" "$runs"
