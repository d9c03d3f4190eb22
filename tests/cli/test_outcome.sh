#!/bin/sh
# The outcome counts each write once, and every view prints it.
# usage: test_outcome.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
unset GITHUB_ACTIONS
cp "$sources/tests/cli/outcome.lua" .

# try CASE [OPTION...]
try()
{
    title=$1
    shift
    run_without_plots run outcome.lua --set "case=$title" --out page "$@"
    expect 0 '' "$title"
}

try cut_off
for file in out.txt page/index.html; do
    has "$file" '20 acknowledged, 0 refused, 0 lost, 0 never visible' 'p90 2 min' '5 not within 10 s'
done
lacks out.txt 'seed 1;' kept attacks 'held up'
try refused
holds page/result.json "$title" 'r["outcome"]["refused"] == 1 < r["writes"]["refused"]'
try lost_merge --at-most lost=4
has out.txt 'seed 1; writes were lost' '4 lost, 0 never visible'
try set_up
holds page/result.json "$title" 'r["outcome"]["late"] == 0' 'r["outcome"]["timed"] == r["outcome"]["acknowledged"] - 5'
try attacks
has out.txt '3 sent, 1 accepted, 1 unknown'
try slow_link
has out.txt 'max at least'
grep -q '^  held up by .*link.*reader-2' out.txt || fail "the link is not named: $(cat out.txt)"
try slow_for_a_while
has out.txt 'held up by   slow calls to the disk of reader-1'
try no_majority --at-most never_visible=100
lacks out.txt overloaded advice
run run outcome.lua --set case=stuck --no-loss --verbose
has out.txt '1 file with 4 writes was lost' 'A failed wait ended the scenario'
try plain --config replication_enabled=false --at-most never_visible=3
for file in out.txt page/index.html; do
    has "$file" '; writes never became visible, and no guarantee was judged' '3 never visible' 'p50 never'
done

title="a sweep that passes"
run sweep outcome.lua --seeds 1..3 --vary replication_enabled=true,false --at-most never_visible=3
has out.txt '; writes never became visible'
grep -Eq '^never visible +0 +3' out.txt || fail "$title: the table lacks a value: $(cat out.txt)"

# answers PATTERN OPTION...: the first line of the report of a sweep matches.
answers()
{
    pattern=$1
    shift
    rm -f answer.db
    run sweep outcome.lua --seeds 1..2 --db answer.db "$@"
    run report answer.db
    head -n 1 out.txt | grep -Eq "$pattern" || fail "the answer for $*: $(cat out.txt err.txt)"
}
answers '^MEASURED  visible p50 is [0-9.]+ ms and p99 is 2 min [0-9]+ s in the median run$' --set case=cut_off
answers '^MEASURED  writes never became visible in 2 of 2 runs, at worst 3; ' --set case=plain --config replication_enabled=false
answers '^MEASURED  writes were lost in 2 of 2 runs, at worst 4; ' --set case=lost_merge
answers '^MEASURED  .*2 of 2 runs failed; in one of them: ' --set case=stuck
answers '^MEASURED  2 of 2 runs failed; .*; visible max: over the limit' --set case=plain --config replication_enabled=false --at-most visible.max=1s

title="a sweep that fails"
GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=job.md run_without_plots sweep outcome.lua --set case=cut_off --seeds 1..3 \
    --at-most visible.max=10s --junit junit.xml --out sweep
grep -h '^::error' out.txt err.txt >annotations.txt || fail "no annotation"
"$program" report sweep/results.db >report.txt
has annotations.txt 'A limit was exceeded' '20 acknowledged, 0 refused, 0 lost, 0 never visible'
for file in report.txt sweep/index.html sweep/report.md; do
    has "$file" 'visible max: over the limit of 10 s in 3 of 3 runs, at worst 2 min' \
        'Zero in every run: refused writes, lost writes, never visible'
    sed 's/<[^>]*>/ /g; s/|/ /g' "$file" | grep -Eq 'not visible in time +5 +5 +1' || fail "$title: $file has no table"
done
has job.md 'a limit was exceeded in 3 runs' 'Zero in every run: refused writes, lost writes, never visible'
grep -Eq 'not visible in time +5 +5 +1' job.md || fail "$title: job.md has no table: $(cat job.md)"
has junit.xml 'A limit was exceeded' '0 in every run: refused, lost, never visible'
grep -Eq 'acknowledged +20 +20  1' junit.xml || fail "$title: junit.xml has no table: $(cat junit.xml)"
sqlite3 sweep/results.db 'SELECT max_s, seed FROM outcome JOIN run ON id = run ORDER BY 1' | tr '|\n' , >stored.txt
run report sweep/results.db --json
holds out.txt "$title" "[round(r['scenarios'][0]['outcome']['max_s'][key], 6) for key in ('median', 'worst', 'seed')]
    == [round([$(cat stored.txt)][index], 6) for index in (2, 4, 5)]"
finish
