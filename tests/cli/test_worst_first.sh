#!/bin/sh
# A sweep, its annotations, its JUnit report and `report` list the worst failure first.
# usage: test_worst_first.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# scenario NAME STATEMENTS
scenario()
{
    echo "return { name = '$1', closing = 'short', cluster = { writers = 1, readers = 1 },
      run = function(c) c:flush{} c:settle('1m') $2 end }" >"$1.lua"
}
lose_leader="c:node('writer-1'):replace{} c:sleep('30s')"
scenario a-check "c:check(false, 'harmless')"
scenario b-wait "c:wait(function() return false end, '1s', 'harmless')"
scenario y-dead-check "$lose_leader c:check(false, 'no leader')"
scenario z-dead-wait "$lose_leader c:wait(function() return false end, '1s', 'no leader')"

# precedes WORSE OTHER
precedes()
{
    rm -f runs.db
    GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.md run sweep "$2.lua" "$1.lua" --release arc-26.09 --seeds 1..1 \
        --jobs 1 --db runs.db
    expect 1 '' "$1 and $2"
    grep -m 1 ' in 1 run of ' out.txt | grep -q "$1\$" || fail "the summary puts $2 before $1"
    cat out.txt err.txt | grep -m 1 '^::error' | grep -q "$1.lua" || fail "the annotations put $2 before $1"
    run sweep "$2.lua" "$1.lua" --release arc-26.09 --seeds 1..1 --db runs.db --resume --json
    tail -n 1 out.txt | jq -e --arg name "$1" '.reason | contains($name)' >/dev/null ||
        fail "the reason is that of $2, not of $1"
    run report runs.db
    [ "$(grep -Eo "($1|$2)\\.lua" out.txt | head -n 1)" = "$1.lua" ] || fail "the report puts $2 before $1"
}
precedes b-wait a-check
precedes z-dead-wait a-check
precedes z-dead-wait b-wait
precedes y-dead-check a-check
precedes y-dead-check b-wait

# JUnit has one message for all runs of a scenario.
scenario mixed "if c.seed == 2 then $lose_leader end c:check(false, c.seed == 2 and 'no leader' or 'harmless')"
run sweep mixed.lua --release arc-26.09 --seeds 1..3 --jobs 1 --junit junit.xml
grep -q '<failure message="[^"]*no leader' junit.xml || fail "JUnit: $(grep '<failure' junit.xml)"
finish
