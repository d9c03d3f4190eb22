#!/bin/sh
# The results of a released version are read whole: runs that passed although they lost writes, and what `replisim check`
# stores with --scenarios (lossy.tar.gz and cached.tar.gz in tests/data/stored).
# usage: test_stored_loss.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_stored.sh
. "$2/tests/cli/lib_stored.sh"

# expect_all NAME FILE: the reports of FILE have all that NAME.csv and NAME.json have. Only the verdict may differ.
expect_all()
{
    jq 'del(.verdict)' "$1.json" >members.json
    cp "$1.csv" members.csv
    expect_reports members "$2"
}

# expect_loss FILE: a limit sees the four writes that a stored run has lost.
expect_loss()
{
    run report "$1" --at-most lost=3 --json
    expect 1 '' "$1: a limit below the loss"
    holds out.txt "$1" 'r["scenarios"][0]["outcome"]["lost"]["worst"] == 4'
}

# ---- A sweep and a run that lost writes are reported, and a limit sees the loss ----
unpack lossy
run merge alone.db lossy.db
expect 0 '' "lossy: merge"
for database in lossy.db alone.db; do
    expect_all lossy "$database"
    expect_loss "$database"
done
cmp -s lossy.db original.db || fail "lossy: reading changed the file"
expect_all run run
expect_loss run/result.json
run_without_plots run lossy.lua --seed 2 --out run
[ ! -e run/waits.csv ] || fail "another run into the stored folder has left waits.csv"

# ---- Merged or resumed with another seed, the sweep keeps its rows ----
run sweep lossy.lua --seeds 6..6 --jobs 1 --no-verdict --db more.db
run merge merged.db more.db lossy.db --force
expect 0 '' "lossy: merge with a new database"
run sweep lossy.lua --seeds 1..5 --jobs 1 --no-verdict --db lossy.db --resume --force
expect 0 '' "lossy: resume"
for database in merged.db lossy.db; do
    expect_rows "$database" violation metric service
    run report "$database" --json
    holds out.txt "$database" 'r["scenarios"][0]["seeds"] == 5'
done

# ---- The database and the cache of a check have all their runs ----
unpack cached out/new.db
cached=$(echo cache/*.db)
cp "$cached" cached.db
expect_all new out/new.db
run merge checked.db out/new.db
expect 0 '' "cached: merge"
expect_rows checked.db violation metric
expect_all new checked.db
run report "$cached" --json
holds out.txt "the cache" "[(row['seeds'], row['outcome']) for row in r['scenarios']] ==
    [(row['seeds'], {key: value for key, value in row['outcome'].items() if key != 'visible_definition'})
        for row in json.load(open('new.json'))['scenarios']]"

# ---- The same check replaces the stored folder. It neither reuses nor changes the cache of another version ----
run_without_plots check new.yaml --from old.yaml --scenarios scenarios --scenario-seeds 2 --data 1MiB --writes 1/s \
    --only pod-crash --seeds 1 --no-fixes --jobs 1 --cache-dir cache --out out
expect 0 '' "the stored check"
cmp -s "$cached" cached.db || fail "the stored cache has changed"
holds out/check.json "the runs of both sides are new" "all(each['runs'] == 2 * each['seeds'] for each in r['scenarios']['each'])"

# ---- The baseline supplies its conditions, and accepts its findings and what it did not judge ----
run check old.yaml --baseline baseline.json --only rolling-restart --no-fixes --strict --jobs 1 --json
expect 0 '' "the baseline"
stored='json.load(open("baseline.json"))'
holds out.txt "the baseline" "all(r[key] == ${stored}[key] for key in ('seeds', 'at_most'))" \
    "r['limits_s'] == {'no_writer': 5} | ${stored}['limits_s']" \
    "all(r['load'][key] == ${stored}['load'][key] for key in ('data_bytes', 'file_bytes'))" \
    "{each['id'] for each in r['operations'][-1]['symptoms'] if each['is_failure'] and each['baseline']['status'] == 'listed'}
        == {each['id'] for each in ${stored}['findings']} != set()" \
    "[item['name'] for item in r['not_judged'] if item['is_accepted']] == [item['name'] for item in ${stored}['not_judged']]"
finish
