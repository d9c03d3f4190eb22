#!/bin/sh
# The results of a released version are read whole: passed, failed and undecided runs, and the output folder of
# `replisim lag` (verdicts.tar.gz and lag.tar.gz in tests/data/stored).
# usage: test_stored_verdicts.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_stored.sh
. "$2/tests/cli/lib_stored.sh"

# expect_verdicts DATABASE VERDICTS: these are the verdicts of the seeds 1 to 4.
expect_verdicts()
{
    verdicts=$(sqlite3 "$1" 'SELECT verdict FROM run WHERE seed <= 4 ORDER BY seed' | xargs)
    [ "$verdicts" = "$2" ] || fail "$1 has the verdicts $verdicts"
}

# ---- The sweep is reported as it was, and reading does not change it ----
unpack verdicts
run merge alone.db verdicts.db
expect 0 '' "verdicts: merge"
for database in verdicts.db alone.db; do
    expect_reports verdicts "$database"
    expect_reports steady "$database" --window steady
done
cmp -s verdicts.db original.db || fail "verdicts: reading changed the file"

# ---- Each result is reported as it was, and a limit is met, exceeded or untested as in its run ----
for seed in 1 2 3 4; do
    expect_reports run-$seed run-$seed/result.json
done
for row in 1:0 2:1 3:3; do
    run report "run-${row%:*}" --at-most visible.p90=1m
    expect "${row#*:}" '' "the limit in run-${row%:*}"
done

# ---- Merged or resumed with another seed, the sweep keeps its rows and its verdicts ----
run sweep verdicts.lua --seeds 5..5 --jobs 1 --at-most visible.p90=1m --db more.db
run merge merged.db more.db verdicts.db --force
expect 0 '' "verdicts: merge with a new database"
run sweep verdicts.lua --seeds 1..5 --jobs 1 --at-most visible.p90=1m --db verdicts.db --resume --force --json
expect 1 '' "verdicts: resume"
tail -n 1 out.txt >summary.json
holds summary.json "the resumed sweep" 'r["undecided_runs"] == 2'
for warning in 'visible.p90 is untested' 'n:hostile had no effect'; do
    grep -qF "$warning" summary.json || fail "the resumed sweep lacks the stored warning '$warning'"
done
for database in merged.db verdicts.db; do
    expect_rows "$database" metric per_node per_node_part per_node_stage
    expect_verdicts "$database" "pass fail undecided undecided"
done

# ---- The database of `lag` has both windows, and meets its limit ----
unpack lag out/results.db
run merge measured.db out/results.db
expect 0 '' "lag: merge"
expect_rows measured.db violation metric per_node per_node_part per_node_stage lower_bound
expect_verdicts measured.db "measured measured"
for database in out/results.db measured.db; do
    expect_reports lag "$database"
    expect_reports rollout "$database" --window rollout
    for row in 1m:0 1s:1; do
        run report "$database" --at-most "visible.p99=${row%:*}"
        expect "${row#*:}" '' "$database with a limit of ${row%:*}"
    done
done
run report out/results.db --against out/results.db
[ "$(grep -c 'older format' err.txt)" -eq 1 ] || fail "not one note for a database with windows: $(cat err.txt)"
cmp -s out/results.db original.db || fail "lag: reading changed the file"

# ---- Another measurement replaces the stored folder ----
run_without_plots lag arc.yaml --data 16MiB --file-size 1MiB --writes 1/s --seeds 3..3 --jobs 1 --out out
expect 0 '' "lag into the stored folder"
[ "$(sqlite3 out/results.db 'SELECT seed FROM run')" = 3 ] || fail "lag has kept stored runs"
finish
