#!/bin/sh
# The databases that released versions of `replisim sweep` wrote are reported, compared, resumed and merged with all
# their rows (varied.tar.gz, capacity.tar.gz, folder.tar.gz and gate.tar.gz in tests/data/stored).
# usage: test_stored_vary.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_stored.sh
. "$2/tests/cli/lib_stored.sh"

sweep()
{
    run sweep varied.lua --vary bytes=1KiB,1MiB --vary replication_pull_workers=1,4 --jobs 1 "$@"
}

# expect_runs COUNT: each of the four combinations in the last CSV report has this many seeds.
expect_runs()
{
    for workers in 1 4; do
        has out.txt ",failed_runs,0,,,$1,bytes=1KiB replication_pull_workers=$workers" \
            ",failed_runs,$1,,,$1,bytes=1MiB replication_pull_workers=$workers"
    done
}

# ---- Reports ----
unpack varied
expect_report varied.csv varied.db
expect_runs 2
run report varied.db --by bytes --out page
expect 0 '' "--by"
has out.txt '1KiB, 1  1KiB, 4  1MiB, 1  1MiB, 4' '4 of 8 runs failed' 'reproduce: replisim run varied.lua --seed 1 --set bytes=1MiB'
! sed -n '/Zero in every run/,$p' out.txt | tr -s ' \n' ' ' | grep -q 'failed checks' || fail "failed checks are called zero"
has page/index.html 1KiB 1MiB
cmp -s varied.db original.db || fail "reading changed the file"

# ---- Resuming repeats no run, and adds the missing seed to each combination ----
sweep --seeds 1..2 --db varied.db --resume --force
expect 1 '' "resume"
has out.txt '8 runs were already in the database' '4 passed, 4 failed' 'the writes are too large' \
    'reproduce: replisim run varied.lua --seed 1 --set bytes=1MiB --config replication_pull_workers=1'
expect_report varied.csv varied.db
sweep --seeds 1..3 --db varied.db --resume --force
expect 1 '' "resume with another seed"
has out.txt '8 runs were already in the database' '6 passed, 6 failed'
expect_rows varied.db
run report varied.db --csv
expect_runs 3

# ---- Merging, alone and with a new database ----
run merge alone.db original.db
expect 0 '' "merge"
expect_report varied.csv alone.db
sweep --seeds 3..3 --db new.db
run merge merged.db new.db original.db --force
expect 0 '' "merge with a new database"
expect_rows merged.db
run report merged.db --csv
expect_runs 3

# ---- A sweep of `capacity` keeps its loads, limiting resources and recovery times ----
unpack capacity
run merge capacity-merged.db capacity.db
expect 0 '' "capacity: merge"
# The released version repeated the staleness and the downtime of the whole run in the report of a window.
grep -E ',([a-z_.]*stale[a-z_.]*|behind|down|not_ready),' capacity.csv | grep -vxFf - steady.csv >window.csv
for database in capacity.db capacity-merged.db; do
    expect_report capacity.csv "$database"
    expect_report window.csv "$database" --window steady
    expect_conclusions capacity.json "$database" varied load recovery transfers
done
cmp -s capacity.db original.db || fail "capacity: reading changed the file"

# The stored scenario has an option that no longer exists. Removing it is the documented step.
run run capacity.lua
expect 2 ready_replicas "capacity: the removed option"
sed -i '/ready_replicas/s/, *writes.ready_replicas = \(.*\), true/ = \1/' capacity.lua
run sweep capacity.lua --set readers=2 --set zones=2 --set link=40Mbit/s --set file_size=1250kB --set refill=10MB \
    --vary rate=1/s,5/s --seeds 1..3 --jobs 1 --db capacity.db --resume --force
expect 0 '' "capacity: resume with another seed"
expect_rows capacity.db violation metric
run report capacity.db --json
holds out.txt "capacity: stored and new runs" \
    '[(row["load"]["runs"], row["load"]["growing_runs"]) for row in r["scenarios"]] == [(3, 0), (3, 3)]'

# ---- The folder of `sweep --out`, whose database has rows in every table ----
sweep_folder()
{
    run sweep folder.lua --vary bytes=1KiB,4KiB --jobs 1 "$@"
}

unpack folder folder/results.db
cp -R folder original
run merge folder-alone.db folder/results.db
expect 0 '' "folder: merge"
for database in folder/results.db folder-alone.db; do
    expect_report original/report.csv "$database"
    expect_conclusions folder.json "$database" varied median_run stages slow_copies transfers lower_bounds
done
diff -rq original folder || fail "folder: reading changed the files"

sweep_folder --seeds 3..3 --db folder-new.db
expect 1 '' "folder: a new database"
run merge folder-merged.db folder-new.db folder/results.db --force
expect 0 '' "folder: merge with a new database"
expect_rows folder-merged.db

# ---- Resuming into that folder keeps the stored runs, and replaces the report ----
sweep_folder --seeds 1..2 --out folder --resume --force --verbose
expect 1 '' "folder: resume"
has out.txt '4 runs were already in the database' '2 passed, 2 failed' 'the cluster has only one reader' \
    'held in the end in 2 runs'
expect_report original/report.csv folder/results.db
sweep_folder --seeds 1..3 --out folder --resume --force
expect 1 '' "folder: resume with another seed"
has out.txt '4 runs were already in the database' '3 passed, 3 failed'
expect_rows folder/results.db
has folder/report.csv ',failed_runs,0,,,3,bytes=1KiB' ',failed_runs,3,,,3,bytes=4KiB'
has folder/report.md '3 of 6 runs failed'
has folder/index.html '3 of 6 runs failed'
command -v gnuplot >/dev/null 2>&1 || rm original/*.svg # Only gnuplot can replace the charts.
for file in original/*; do
    ! cmp -s "$file" "folder/${file#*/}" || fail "folder: ${file#*/} is still that of the stored sweep"
done

# ---- A baseline for `--gate all` keeps the outcome of each run ----
# sweep_gate SEEDS DATABASE OPTION...
sweep_gate()
{
    seed_range=$1 target=$2
    shift 2
    run sweep gate.lua --seeds "$seed_range" --db "$target" --no-verdict --jobs 1 --quiet "$@"
    expect 0 '' "gate: the sweep into $target"
}

# expect_gate CODE NEW BASELINE: the gate exits with CODE, and has compared each metric of the baseline in 20 seeds.
# The baseline lacks the present `visible`.
expect_gate()
{
    run report "$2" --against "$3" --gate all --json
    expect "$1" '' "$2 against $3"
    holds out.txt "$2 against $3" '[table["seeds"] for table in r["comparisons"]] == [20]' \
        "{row['figure'] for row in $rows if row['verdict'] != 'not compared' and row['before'] is not None} >=
            {'lost', 'never_visible', 'refused', 'incomplete', 'no_reader', 'no_writer', 'attacks', 'guarantees', 'checks'}" \
        "{row['figure'] for row in $rows if row['verdict'] == 'not compared'} >= {'late', 'visible.p50', 'visible.max'}"
}
rows="r['comparisons'][0]['rows']"

unpack gate
run merge gate-alone.db gate.db
expect 0 '' "gate: merge"
for database in gate.db gate-alone.db; do
    expect_report gate.csv "$database"
    expect_conclusions gate.json "$database" seeds outcome visible per_node lag incomplete no_reader no_writer lost_writes
done

# ---- The gate cannot pass without `visible`. A new baseline passes an unchanged sweep, and fails a longer buffer age ----
sweep_gate 1..20 same.db
sweep_gate 1..20 harmful.db --config ingest.max_buffer_age_ms=30000
expect_gate 3 same.db gate.db
holds out.txt "gate: unchanged" "not any(row['closed'] for row in $rows)"
expect_gate 1 harmful.db gate.db
holds out.txt "gate: harmful" "{row['figure'] for row in $rows if row['closed']} == {'lost', 'never_visible'}"
run report same.db --against same.db --gate all
expect 0 '' "gate: a new baseline"
run report harmful.db --against same.db --gate all --json
expect 1 '' "gate: harmful"
holds out.txt "gate: harmful" "{row['figure'] for row in $rows if row['closed']} >= {'late', 'visible.p50'}"
cmp -s gate.db original.db || fail "gate: reading changed the file"

# ---- Merged or resumed with another seed, it is still a baseline ----
sweep_gate 21..21 gate-new.db
run merge gate-merged.db gate-new.db gate.db --force
expect 0 '' "gate: merge with a new database"
sweep_gate 1..21 gate.db --resume --force
for database in gate-merged.db gate.db; do
    expect_rows "$database" lower_bound
    run report "$database" --json
    holds out.txt "gate: $database" '[row["outcome"]["lost"]["runs"] for row in r["scenarios"]] == [21]'
    expect_gate 1 harmful.db "$database"
done
finish
