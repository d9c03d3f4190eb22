#!/bin/sh
# Runs each rule of one part of rules.lua. usage: rules.sh PROGRAM SOURCES PART
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
story=$sources/tests/kubernetes/rules.lua

run run "$story" --set "part=$3"
expect 0 '' "the list of rules"
sed -n 's/^\[.*\] rule //p' err.txt >rules.txt
[ -s rules.txt ] || fail "no rules in $3"
while read -r rule; do
    run run "$story" --set "part=$3" --set "rule=$rule" --json
    # Many rules end as soon as they have seen a pod stop or fail.
    [ "$code" -ne 3 ] || run run "$story" --set "part=$3" --set "rule=$rule" --at-most unready=99 --json
    if [ "$code" -eq 1 ] && grep -q '] held in a broken cluster$' err.txt; then continue; fi
    [ "$code" -eq 0 ] || fail "$rule: $(cat err.txt; grep -o '"detail":"[^"]*"' out.txt)"
    ! grep -q '"unrecoverable":\[{' out.txt || fail "$rule: the closing could not check everything"
done <rules.txt
echo "$(wc -l <rules.txt) rules"
finish
