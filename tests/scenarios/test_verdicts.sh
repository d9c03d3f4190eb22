#!/bin/sh
# verdicts.sh accepts a header only if every run ends as it says, and each Kubernetes scenario has five verdicts.
#
# usage: test_verdicts.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

# judge CODE VERDICT STORY: runs a scenario with that header twice as `arc`, and expects verdicts.sh to exit with CODE.
judge()
{
    printf -- '--   arc  %s\nreturn { name = "it", closing = "short", cluster = { readers = 1 },\n' "$2" >it.lua
    printf 'run = function(c) %s end }\n' "$3" >>it.lua
    code=0
    sh "$sources/tests/scenarios/verdicts.sh" "$program" 1 2 arc it.lua >out.txt 2>err.txt || code=$?
    [ "$code" -eq "$1" ] || fail "\"$2\" of \"$3\": exit code $code, not $1: $(cat out.txt err.txt)"
}

always='c:check(false, "no")'
once='c:check(c.seed == 1, "no")'
waits="$always c:wait(function() return false end, 1)"
loses='local path = c:flush{}[1] c:settle() for _, n in ipairs(c:nodes{}) do n:remove(path) end'

judge 0 'passes: nothing happens' ''
judge 1 'passes' "$once"
grep -q 'reproduce: replisim run it.lua --set release=arc --seed 2$' out.txt || fail "no way to repeat it: $(cat out.txt)"
judge 0 'violates scenario-check' "$always"
judge 1 'violates scenario-check' "$once"
judge 0 'may violate scenario-check' "$once"
grep -q '^it.lua arc: 1 of 2 pass, scenario-check 1$' out.txt || fail "the counts: $(cat out.txt)"
judge 1 'may violate converges' "$once"
judge 0 'violates scenario-check, liveness' "$waits"
judge 1 'violates scenario-check' "$waits"
judge 0 'passes; loses files' "$loses"
judge 1 'passes' "$loses"
judge 1 'passes; loses files' ''
judge 0 'cannot be played' 'error("no")'
judge 1 'cannot be played' ''
judge 1 'may violate converges' 'error("no")'
judge 1 'is fine' ''
judge 1 '' ''

# A later release of Arc inherits the verdict of `arc`. An earlier one and `current` do not.
judge 0 'passes' ''
sh "$sources/tests/scenarios/verdicts.sh" "$program" 1 1 arc-26.09 it.lua >out.txt || fail "not inherited: $(cat out.txt)"
sh "$sources/tests/scenarios/verdicts.sh" "$program" 1 1 "phase3 current" it.lua >out.txt || true
[ "$(grep -c 'has no verdict' out.txt)" -eq 2 ] || fail "inherited by the wrong releases: $(cat out.txt)"

for story in "$sources"/scenarios/kubernetes/[a-z]*.lua; do
    for release in phase2 phase3 arc arc-26.09 current; do
        grep -Eq "^--   $release +(passes|violates|may violate|cannot be played)" "$story" ||
            fail "$story has no verdict of $release"
    done
done

finish
