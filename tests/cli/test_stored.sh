#!/bin/sh
# Files that released versions stored still open (tests/data/stored): sweep databases, a result, a list of decisions,
# node traces, a `calibrate` file, and the data folders of a cluster.
# usage: test_stored.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

stored=$sources/tests/data/stored
cp -R "$stored"/* .
chmod -R u+w .

# ---- The database: its summary is printed again, and nothing runs ----
cp sweep.db old.db
run sweep trouble.lua --seeds 1..4 --db sweep.db --json
expect 2 'already has 4 runs' "a file that is refused"
cmp -s sweep.db old.db || fail "a file that is refused was changed"
run sweep trouble.lua --seeds 1..4 --db sweep.db --resume --force --json
expect 1 '' "the sweep goes on"
grep -q '"runs":4,' out.txt || fail "not all four runs: $(tail -n 1 out.txt)"
grep -q '"repeat":"replisim run trouble.lua --seed 3"' out.txt || fail "the failure is lost: $(cat out.txt)"
run sweep trouble.lua --seeds 1..4 --db sweep.db --resume --force
grep -q '4 runs were already in the database' out.txt || fail "runs were repeated: $(cat out.txt)"

run sweep trouble.lua --seeds 5..6 --db more.db -q
run merge all.db sweep.db more.db --force
expect 0 '' "merged with a new one"
run merge older.db old.db more.db --force
expect 0 '' "merged as it was stored"
if command -v sqlite3 >/dev/null 2>&1; then
    # Runs stored by that version do not record whether they lost files.
    for file in sweep.db all.db older.db; do
        [ "$(sqlite3 "$file" 'PRAGMA user_version')" = 6 ] || fail "$file: not brought up to date"
        [ "$(sqlite3 "$file" 'SELECT count(*) FROM run WHERE lost_files IS NULL')" = 4 ] || fail "$file: lost_files"
        sqlite3 "$file" 'SELECT count(*) FROM lost_file' >rows.txt || fail "$file: the view lost_file"
    done
    [ "$(sqlite3 old.db 'PRAGMA user_version')" = 2 ] || fail "a source of a merge was changed"
    for view in reach reached param decision lag_bucket novelty cell failure failure_group lag_by_node; do
        sqlite3 all.db "SELECT count(*) FROM $view" >rows.txt || fail "the view $view"
        grep -q "^[1-9]" rows.txt || fail "the view $view is empty"
    done
    [ "$(sqlite3 all.db 'SELECT count(*) FROM run')" = 6 ] || fail "six runs in all"
fi

# ---- Decisions: alone, and inside their result ----
count()
{
    grep -o '"nemesis":' "$1" | wc -l
}
for list in decisions.json result.json; do
    run run trouble.lua --seed 3 --decisions "$list" --json
    [ "$code" -le 1 ] || fail "$list: exit code $code: $(cat err.txt)"
    [ "$(count out.txt)" -eq "$(count "$list")" ] || fail "$list: $(count out.txt) decisions"
    grep -q '"applied":true' out.txt || fail "$list: nothing was done"
done

# ---- An explored sweep whose failed run replayed a list of decisions ----
tar -xzf explored.tar.gz
reproduce='run trouble.lua --seed 3 --decisions explored.db.decisions/stored-trouble-3.json'
run sweep trouble.lua --explore --seeds 1..5 --db explored.db --resume --force
expect 1 '' "explored: resume"
grep -q '4 runs were already in the database' out.txt || fail "explored: runs were repeated: $(cat out.txt)"
grep -q "reproduce: replisim $reproduce" out.txt || fail "explored: the list is not named: $(cat out.txt)"
run report explored.db --json --out explored-report
grep -q '"seeds":5,' out.txt || fail "explored: report: $(cat out.txt err.txt)"
# shellcheck disable=SC2086 # The command is split into words on purpose.
run $reproduce
expect 1 '' "explored: reproduce"

# ---- The database of version 3: resumed, merged and reported with all its rows ----
cp sweep-3.db old-3.db
run sweep trouble.lua --seeds 1..4 --db sweep-3.db --resume --force
expect 1 '' "version 3: resume"
grep -q '4 runs were already in the database' out.txt || fail "version 3: runs were repeated: $(cat out.txt)"
grep -q 'reproduce: replisim run trouble.lua --seed 3' out.txt || fail "version 3: the failure is lost: $(cat out.txt)"
run report old-3.db --json --out sweep-report
grep -q '"seeds":4,.*"copies":108,"missing":0,' out.txt || fail "version 3: report: $(cat out.txt err.txt)"
run merge all-3.db old-3.db more.db --force
expect 0 '' "version 3: merge"
cmp -s old-3.db "$stored/sweep-3.db" || fail "version 3: reading changed the file"
if command -v sqlite3 >/dev/null 2>&1; then
    for table in violation lag counter metric document stretch lag_part presence stage transfer slow_copy; do
        rows=$(sqlite3 old-3.db "SELECT count(*) FROM $table")
        [ "$rows" -gt 0 ] || fail "version 3: the sample has no rows in $table"
        for file in sweep-3.db all-3.db; do
            kept=$(sqlite3 "$file" "SELECT count(*) FROM $table WHERE run IN (SELECT id FROM run WHERE seed <= 4)")
            [ "$kept" = "$rows" ] || fail "$file: $table has $kept of $rows rows"
        done
    done
fi

# ---- Node traces: each of 20 files has two copies ----
tar -xzf traces.tar.gz
run report traces --json --out trace-report
expect 0 '' "traces"
grep -q '"copies":40,"missing":0,"lag":{"p50":\[0.043511703,.*"max":\[0.099113516,' out.txt ||
    fail "traces: $(cat out.txt)"

# ---- The `calibrate` file: every value reaches the run ----
run run trouble.lua --set machine.toml --set chance=0 --json
[ "$code" -le 1 ] || fail "machine.toml: exit code $code: $(cat err.txt)"
awk -F '[][ "]+' '/^\[/ { section = $2 } / = / { printf "\"%s.%s\":\"%s\"\n", section, $1, $3 }' machine.toml >values.txt
[ "$(wc -l <values.txt)" -eq 9 ] || fail "machine.toml: $(cat values.txt)"
while read -r value; do
    grep -qF "$value" out.txt || fail "machine.toml: the result lacks $value"
done <values.txt

# ---- The data folders of a cluster, started at new addresses ----
tar -xzf cluster.tar.gz
cd cluster
nodes="writer-1 writer-2 reader-1"
seeds=
for node in $nodes; do
    launch "$node" "$program" node --data "$node" --listen 127.0.0.1:0 --config "node_id=$node" --role "${node%-*}" \
        --trace "$node.jsonl" --seeds "${seeds#,}"
    await_start
    note_node
    seeds=$seeds,$peers
done

control_of()
{
    cut -d ' ' -f 3 "$1.where"
}

# has_files NODE COUNT: the node is ready, and holds all COUNT files of its manifest.
has_files()
{
    "$program" status --json --node "$(control_of "$1")" >"$1.json" &&
        grep -q "\"manifest\":{\"files\":$2,\"index\":[0-9]*,\"missing\":0}" "$1.json"
}

# has_entries NODE: the file manifest that the node loaded has the path, hash and size of every flushed file.
has_entries()
{
    sed -n '/"name":"registered"/s/.*"path":"\([^"]*\)","sha256":"\([^"]*\)".*"size_bytes":\([0-9]*\).*/\1  \2  \3/p' \
        "$1.jsonl" | LC_ALL=C sort -u | cmp -s - entries.txt
}

LC_ALL=C sort ../flushed.txt >entries.txt
awk '{ print $2 "  ./" $1 }' entries.txt >hashes.txt
for node in $nodes; do
    until_true "$hang_s" has_files "$node" 20 || fail "$node lacks stored files: $(cat "$node.json" "$node.log")"
    grep -q '"body_bytes":0' "$node.json" || fail "$node fetched stored files again: $(cat "$node.json")"
    until_true "$hang_s" has_entries "$node" || fail "$node has another file manifest: $(grep registered "$node.jsonl")"
    grep -q '"name":"restored"' "$node.jsonl" || fail "$node did not load its snapshot"
    hashes "$node" | cmp -s - hashes.txt || fail "$node has other files: $(hashes "$node")"
done
expect_voters 3 "$(control_of writer-1)"

echo new >new.parquet
run flush --node "$(control_of writer-2)" new.parquet
expect 0 '' "a flush to the stored cluster"
read -r file _ <"$scratch/out.txt"
for node in $nodes; do
    until_true "$hang_s" has_files "$node" 21 || fail "$node lacks the new file: $(cat "$node.json")"
    cmp -s new.parquet "$node/files/$file" || fail "$node has other bytes in $file"
done

finish
