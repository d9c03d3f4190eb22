#!/bin/sh
# The results with clients that a released version stored are read whole: sweeps with --manifests and with windows, and
# the folder of a run (manifests.tar.gz, windows.tar.gz and run.tar.gz in tests/data/stored).
# usage: test_stored_clients.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_stored.sh
. "$2/tests/cli/lib_stored.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# expect_limit FILE FIGURE BELOW ABOVE OPTION...: the stored figure exceeds the limit BELOW, and meets the limit ABOVE.
# With the latter, only failed runs fail the report.
expect_limit()
{
    limited=$1 figure=$2 below=$3 above=$4
    shift 4
    run report "$limited" --at-most "$figure=$below" "$@" --json
    expect 1 '' "$limited: $figure=$below"
    holds out.txt "$limited: $figure=$below" 'r["limits"][0]["exceeded"]'
    run report "$limited" --at-most "$figure=$above" "$@" --json
    holds out.txt "$limited: $figure=$above" 'not r["limits"][0]["exceeded"] and not r["limits"][0]["undecided"]'
    expect "$(jq '[.scenarios[].troubles.failed | values] | length | [., 1] | min' out.txt)" '' "$limited: $figure=$above"
}

# expect_baseline NEW BASELINE FIGURES: all 12 seeds are compared in these figures, which are a Python set.
expect_baseline()
{
    run report "$1" --against "$2" --json
    expect 0 '' "$1 against $2"
    holds out.txt "$1 against $2" '[table["seeds"] for table in r["comparisons"]] == [12]' \
        "{row['figure'] for row in r['comparisons'][0]['rows']
            if row['verdict'] != 'not compared' and row['before'] is not None} >= $3"
}

# expect_seeds DATABASE COUNT
expect_seeds()
{
    run report "$1" --json
    holds out.txt "the seeds of $1" "[(row['seeds'], row['outcome']['lost']['runs']) for row in r['scenarios']] == [($2, $2)]"
}

# ---- Every stored database gives a page with an answer and a table ----
mkdir all
cp "$sources"/tests/data/stored/*.db all
for archive in "$sources"/tests/data/stored/*.tar.gz; do
    case $(basename "$archive" .tar.gz) in
    cluster | crashed | deletions | forced | forgotten | killed | nonces) ;; # These have only large data folders of nodes.
    *) tar -xzf "$archive" -C all --no-same-owner ;;
    esac
done
find all -name '*.db' >databases.txt
has databases.txt /sweep.db /windows.db
while read -r database; do
    run_without_plots report "$database" --out "$database.page"
    expect 0 '' "the page of $database"
    has "$database.page/index.html" '<h1>' '<table'
done <databases.txt

# ---- A sweep with --manifests is reported and judged ----
unpack manifests
run merge manifests-alone.db manifests.db
expect 0 '' "manifests: merge"
for database in manifests.db manifests-alone.db; do
    expect_reports manifests "$database"
done
expect_limit manifests.db no_writer 12s 13s
expect_limit manifests.db incomplete 5s 6s

# ---- It is a baseline for the same manifests, and a comparison names a changed setting ----
sweep_manifests()
{
    run sweep rollout.lua --set files=4 --set file_size=1MiB --set rate=1/2s --set bytes=1KiB --jobs 1 --no-verdict "$@"
    expect 0 '' "manifests: the sweep with $*"
}

sweep_manifests --manifests arc.yaml --seeds 1..12 --db same.db
expect_baseline same.db manifests.db \
    "{'lost', 'never_visible', 'refused', 'incomplete', 'no_reader', 'no_writer', 'dead_endpoint', 'no_leader', 'lag.p99'}"
holds out.txt "the same manifests" 'not any("arc-writer" in each["name"] for each in r["differences"])'
sed 's/"5000"/"4000"/' arc.yaml >changed.yaml
sweep_manifests --manifests changed.yaml --seeds 1..2 --db changed.db
run report changed.db --against manifests.db --json
holds out.txt "changed manifests" \
    '("5000", "4000") in [(each["before"], each["now"]) for each in r["differences"]]'
cmp -s manifests.db original.db || fail "manifests: reading changed the file"

# ---- Merged or resumed with another seed, it keeps its rows ----
sweep_manifests --manifests arc.yaml --seeds 13..13 --db manifests-new.db
run merge manifests-merged.db manifests-new.db manifests.db --force
expect 0 '' "manifests: merge with a new database"
sweep_manifests --manifests arc.yaml --seeds 1..13 --db manifests.db --resume --force
for database in manifests-merged.db manifests.db; do
    expect_rows "$database" metric lower_bound
    expect_seeds "$database" 13
done

# ---- A sweep with windows is reported as a whole, and for each window ----
sweep_windows()
{
    run sweep windows.lua --measure-only --jobs 1 "$@"
    expect 0 '' "windows: the sweep with $*"
}

unpack windows
run merge windows-alone.db windows.db
expect 0 '' "windows: merge"
for database in windows.db windows-alone.db; do
    expect_reports windows "$database"
    for window in steady rollout; do
        expect_reports "$window" "$database" --window "$window"
    done
done
expect_limit windows.db lag.max 10s 11s --window rollout
expect_limit windows.db lag.max 100ms 1s --window steady

sweep_windows --seeds 1..12 --db windows-same.db
expect_baseline windows-same.db windows.db "{'lost', 'never_visible', 'incomplete', 'no_reader', 'lag.p99'}"

# ---- Its `visible` has another definition, so it has another name, and nothing compares or limits it ----
holds out.txt "an unchanged sweep" \
    "[row['verdict'] for row in r['comparisons'][0]['rows'] if row['figure'] == 'visible.max'] == ['not compared']"
for sides in 'windows-same.db --against windows.db' 'windows.db --against windows-same.db' 'windows.db --against windows.db'; do
    # shellcheck disable=SC2086 # a list of words
    run_without_plots report $sides --gate no_reader=5% --out page
    expect 0 '' "$sides"
    for file in out.txt page/index.html page/report.md; do
        has "$file" 'defined visible differently'
    done
    for gate in visible.max=5% late=0; do
        # shellcheck disable=SC2086 # a list of words
        run report $sides --gate $gate
        expect 2 'in windows.db lack this metric' "$sides --gate $gate"
    done
done
run report windows.db --at-most visible.max=1h
expect 2 'lack this metric' "a limit on visible"
run report windows.db
has out.txt 'defined visible differently'
grep -Eq '^former max .* 5.53 s' out.txt || fail "the maximum of the stored outcome: $(cat out.txt)"
grep -Eq '^per node max .* 15.3 s' out.txt || fail "the stored maximum of the nodes: $(cat out.txt)"
! grep -q '^visible' out.txt || fail "a former definition is called visible: $(cat out.txt)"
run report windows.db --openmetrics
has out.txt 'replisim_per_node_seconds_bucket{scenario="stored-windows",node="reader-1",le="+Inf"}' 'replisim_writes_lost{'
lacks out.txt replisim_visible_seconds_bucket
run report windows-same.db
lacks out.txt 'defined visible' 'per node' former
run report windows.db windows-same.db --at-most visible.max=1h
expect 2 'two results of' "the same runs in both definitions"
expect_limit windows-same.db visible.max 15s 16s --against windows.db
cmp -s windows.db original.db || fail "windows: reading changed the file"

sweep_windows --seeds 13..13 --db windows-new.db
run merge windows-merged.db windows-new.db windows.db --force
expect 0 '' "windows: merge with a new database"
sweep_windows --seeds 1..13 --db windows.db --resume --force
for database in windows-merged.db windows.db; do
    expect_rows "$database" violation metric lower_bound
    run report "$database"
    has out.txt 'visible max (measured in 1 of 13 runs)' 'former max (measured in 12 of 13 runs)' 'per node'
    run report "$database" --at-most visible.max=1h
    expect 2 'lack this metric' "$database: a limit that only some runs can meet"
    expect_seeds "$database" 13
done

# ---- The folder of a run is reported as a whole, and for a window ----
tar -xzf "$sources/tests/data/stored/run.tar.gz" --strip-components 1 --no-same-owner
cp -R run original
expect_reports run run
expect_reports rollout run --window rollout
diff -rq original run || fail "run: reading changed the files"

# ---- Another run replaces that folder, and its tables have all the stored columns ----
run_without_plots run windows.lua --seed 6 --measure-only --out run
expect 0 '' "run: another run into the folder"
holds run/result.json "run: another run into the folder" 'int(r["seed"]) == 6'
for table in original/*.csv; do
    head -n 1 "run/${table#*/}" | tr , '\n' >columns.txt
    ! head -n 1 "$table" | tr , '\n' | grep -Fvx -f columns.txt || fail "run: ${table#*/} lacks these columns"
done
finish
