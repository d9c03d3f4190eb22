#!/bin/sh
# Reports and merges read an older database through a migrated copy, and never change the file.
# usage: test_stored_migration.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_stored.sh
. "$2/tests/cli/lib_stored.sh"

stored=$sources/tests/data/stored
cp "$stored"/sweep*.db "$stored/trouble.lua" .
tar -xzf "$stored/explored.tar.gz" --no-same-owner
chmod u+w ./*.db

# schema_of DATABASE: prints the version, and the columns of each table and view.
schema_of()
{
    sqlite3 "$1" 'PRAGMA user_version' 'SELECT m.name, c.name, c.type, c.pk
        FROM sqlite_master AS m, pragma_table_info(m.name) AS c ORDER BY m.name, c.name'
}

# ---- The oldest samples keep each reported value and each row, and get the schema of a new database ----
run sweep trouble.lua --seeds 1..1 --db new.db --quiet
schema_of new.db >schema.txt
for name in sweep sweep-3 explored; do
    cp $name.db original.db
    run merge $name-merged.db $name.db
    expect 0 '' "$name: merge"
    cp $name.db $name-resumed.db
    run sweep trouble.lua --seeds 1..4 --db $name-resumed.db --resume --force --quiet
    for database in $name.db $name-merged.db $name-resumed.db; do
        expect_report "$stored/$name.csv" "$database"
    done
    for database in $name-merged.db $name-resumed.db; do
        expect_rows "$database"
        schema_of "$database" | cmp -s - schema.txt || fail "$database has another schema"
    done
    cmp -s $name.db original.db || fail "$name: reading changed the file"
done

# ---- A report names the command that converts an old database, and is silent about the result ----
cp sweep-3.db "./-it's old.db"
run report --json -- "-it's old.db"
mv out.txt old.json
command=$(sed -n 's/.*converted copy instead: replisim //p' err.txt)
eval "run $command"
expect 0 '' "the suggested merge"
run report --json "./-it's old.db.new"
[ ! -s err.txt ] || fail "the converted database has a note: $(cat err.txt)"
[ "$(jq .scenarios out.txt)" = "$(jq .scenarios old.json)" ] || fail "the converted database has another report"

# ---- The copy has the runs that a killed sweep left in the log ----
cp sweep-3.db open.db
sqlite3 open.db 'PRAGMA journal_mode = WAL' 'UPDATE run SET seed = seed + 100' \
    '.system cp open.db killed.db' '.system cp open.db-wal killed.db-wal' >/dev/null
run report killed.db --json
expect 0 '' "a database with a log"
[ "$(jq '.scenarios[0].worst.seed > 100' out.txt)" = true ] || fail "the log is ignored: $(cat out.txt)"
run merge killed-merged.db killed.db
expect 0 '' "the merge of a database with a log"
[ "$(sqlite3 killed-merged.db 'SELECT min(seed) FROM run')" = 101 ] || fail "the merge ignores the log"

# ---- A damaged document is an error, and nothing is half converted ----
cp sweep-3.db damaged.db
sqlite3 damaged.db 'UPDATE document SET result = substr(result, 1, 99) WHERE run = 3'
run report damaged.db
expect 2 'damaged.db: is damaged: run 3 has no readable result' "report"
run merge never.db damaged.db
expect 2 'damaged.db: is damaged: run 3 has no readable result' "merge"
[ ! -e never.db ] || fail "the failed merge has left a file"
run sweep trouble.lua --seeds 1..4 --db damaged.db --resume --force
expect 2 'damaged.db: is damaged: run 3 has no readable result' "resume"
[ "$(sqlite3 damaged.db 'PRAGMA user_version' 'SELECT count(*) FROM lag_part' | xargs)" = '3 9' ] ||
    fail "the failed migration has changed the tables"

# ---- The result of a later version is refused ----
run_without_plots run trouble.lua --out later
sed -i 's/"version":2/"version":3/' later/result.json
run report later
expect 2 'result.json: has version 3' "a later result"
finish
