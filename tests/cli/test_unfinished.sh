#!/bin/sh
# `merge` and `report` name each input whose sweep has not finished, and no gate passes on it.
# usage: test_unfinished.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

echo 'return { name = "s", closing = "short", cluster = { writers = 1, readers = 1 },
  run = function(c) c:flush{} c:settle("1m") end }' >s.lua
run sweep s.lua --seeds 1..8 --jobs 1 --db whole.db
run sweep s.lua --seeds 9..10 --jobs 1 --db some-runs.db
sqlite3 some-runs.db 'UPDATE sweep SET complete = 0'
# A copy without its -wal file has no run, or not even a sweep.
run sweep s.lua --seeds 9..10 --budget 0 --db no-runs.db
cp no-runs.db no-sweep.db
sqlite3 no-sweep.db 'DELETE FROM sweep'

# reports CONDITION ARGUMENT...: the jq expression must be true of the gated report.
reports()
{
    condition=$1
    shift
    run report "$@" --gate all --json
    jq -e "$condition" out.txt >/dev/null || fail "$*: $(jq -c '[.verdict, .unfinished]' out.txt) $(cat err.txt)"
}
reports '.verdict == "pass" and .unfinished == []' whole.db --against whole.db
for input in some-runs.db no-runs.db no-sweep.db; do
    reports ".verdict == \"incomplete\" and .unfinished == [\"$input\"]" "$input" whole.db --against whole.db
    reports ".verdict == \"incomplete\" and .unfinished == [\"$input\"]" whole.db --against "$input" --against whole.db
    run report "$input" whole.db
    grep -qF "$input" out.txt || fail "the report does not name $input"
    run merge "merged-$input" "$input" whole.db
    expect 0 "warning: $input: " "merging $input"
    ! grep -qF whole.db err.txt || fail "merge names a finished input"
    reports '.verdict == "incomplete"' "merged-$input" --against whole.db
done

# Shards that are merged in two steps make a finished sweep.
for shard in 0 1; do
    run sweep s.lua --seeds 1..8 --shard $shard/2 --jobs 1 --db $shard.db
done
run merge half.db 0.db
run merge both.db half.db 1.db
reports '.verdict == "pass"' both.db --against whole.db

# judged CODE WORD DATABASE...: a limit gives this verdict, and so does a gate with the databases on either side.
judged()
{
    wanted=$1 word=$2
    shift 2
    for arguments in "$* --at-most lag.max=1h" "$* --against whole.db --gate lost=0" \
        "whole.db $(printf -- '--against %s ' "$@") --gate lost=0"; do
        # shellcheck disable=SC2086 # a list of words
        run report $arguments
        expect "$wanted" '' "report $arguments"
        head -n 1 out.txt | grep -q "^$word  " || fail "report $arguments: $(cat out.txt)"
    done
}
judged 3 INCOMPLETE 0.db
judged 3 INCOMPLETE half.db
judged 0 PASS 0.db 1.db
judged 0 PASS half.db 1.db
run report half.db
expect 0 '' 'no verdict was asked for'
run report half.db --at-most lag.max=1us
expect 1 '' 'a failure outranks a missing shard'

# A budget may end a sweep, or each of its shards, once each scenario has run.
for shard in 0 1; do
    run sweep s.lua --seeds 1..1000000 --shard $shard/2 --budget 1s --jobs 1 --db budget-$shard.db
done
run merge budget.db budget-0.db budget-1.db
judged 0 PASS budget.db
judged 3 INCOMPLETE budget-0.db
cp budget.db interrupted.db
sqlite3 interrupted.db "UPDATE sweep SET stop = 'interrupted' WHERE shard = 1"
judged 3 INCOMPLETE interrupted.db
cp budget.db unreached.db
sqlite3 unreached.db "UPDATE sweep SET scenarios = json_insert(scenarios, '\$[#]', json_object('path', 't.lua', 'weight', 1))"
judged 3 INCOMPLETE unreached.db
finish
