#!/bin/sh
# The nightly job rejects a sweep at each of its limits, and accepts it just below.
# usage: test_judge_night.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
command -v sqlite3 >/dev/null || { echo "SKIPPED: no sqlite3"; exit 77; }

echo 'return { name = "idle", closing = "short", cluster = { writers = 1, readers = 0 }, run = function() end }' >idle.lua
run sweep idle.lua --seeds 1..1 --db all.db --json
expect 0 '' 'a sweep'
# Copy the run until there are 2,000.
sqlite3 all.db "
    INSERT INTO run (id, sweep, path, scenario, seed, end, wall_seconds, vacuous, lost_files)
        SELECT value, 1, 'idle.lua', 'idle', value, 'pass', 0, 0, 0 FROM generate_series(2, 2000);
    INSERT INTO guarantee (run, name, status) SELECT value, 'kept', 'held' FROM generate_series(2, 2000);
    UPDATE run SET vacuous = 0, repeat = 'replisim run idle.lua --seed ' || seed"

# failures COUNT PROPERTIES: prints the SQL that fails this many runs, evenly with this many properties.
failures()
{
    echo "UPDATE run SET end = 'fail' WHERE id <= $1;
        INSERT INTO violation SELECT value, 1, 'rule-' || (value % $2), '', '', 0, '', 0, '' FROM generate_series(1, $1)"
}

# losses FIRST LAST CAUSE: prints the SQL that makes these runs lose two files each.
losses()
{
    echo "REPLACE INTO document (run, result, extra) SELECT value,
        '{\"lost\": {\"files\": [{\"cause\": \"$3\"}, {\"cause\": \"$3\"}]}}', '{}' FROM generate_series($1, $2)"
}

# judge KIND SQL [REASON]: judges the sweep after a change. It must be rejected for this reason alone, or else pass.
judge()
{
    cp all.db night.db
    sqlite3 night.db "$2"
    code=0
    sh "$sources/.github/workflows/judge_night.sh" "$1" night.db >out.txt 2>err.txt || code=$?
    expect $(($# > 2)) '' "$1: $2"
    [ "$(sed -n 's/^::error:://p' out.txt)" = "${3:-}" ] || fail "$1: $2: $(cat out.txt)"
}

for kind in bundled ordinary; do
    judge $kind "$(failures 4 1)"
    judge $kind "$(failures 5 1)" 'rule-0 failed in 5 runs; 5 reject the sweep.'
    judge $kind "$(failures 12 3)" '12 runs failed; 12 reject the sweep.'
    judge $kind "UPDATE run SET verdict = 'undecided' WHERE id % 2 = 0"
    judge $kind "UPDATE run SET verdict = 'undecided' WHERE id % 2 = 0 OR id = 1" 'Most runs of idle are undecided.'
    judge $kind "$(failures 11 3)"
    [ "$(grep -c '^failed (rule-.): replisim run idle.lua --seed ' out.txt)" -eq 11 ] || fail "commands: $(cat out.txt)"
done
judge ordinary "$(losses 1 40 volume); $(losses 41 80 reverted)"
judge ordinary "$(losses 1 41 volume)" '41 runs lost files, which is over 2 %.'
judge ordinary "$(losses 1 41 reverted)" '41 runs lost a deletion of rows, which is over 2 %.'
judge ordinary "UPDATE guarantee SET status = 'not-judged' WHERE run <= 5"
judge ordinary "UPDATE guarantee SET status = 'not-judged' WHERE run <= 6" '6 runs were not judged, which is over 0.25 %.'
judge bundled "$(losses 1 2000 volume); UPDATE guarantee SET status = 'not-judged'"
judge wide "$(failures 2 1); UPDATE run SET vacuous = id < 20"
judge wide "$(failures 3 3)" '3 runs failed, which is at least 63 in 50,000.'
judge wide "UPDATE run SET vacuous = id <= 20" '20 runs were vacuous, which is at least 1 %.'
for kind in bundled ordinary wide; do
    for end in crash error timeout; do
        judge $kind "UPDATE run SET end = '$end' WHERE id = 1" '1 runs crashed, timed out or had an error.'
    done
    judge $kind "UPDATE sweep SET complete = 0" 'The sweep is incomplete.'
    judge $kind "DELETE FROM run" 'The sweep is incomplete.'
    judge $kind "DROP TABLE run" 'The sweep has no results.'
done

finish
