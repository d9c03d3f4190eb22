#!/bin/sh
# A database is never separated from its -wal file, and never gets that of another database.
# usage: test_database_logs.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

if ! command -v sqlite3 >/dev/null 2>&1; then
    echo "SKIPPED: no sqlite3"
    exit 77
fi
echo 'return { name = "s", closing = "short", run = function(c) c:flush{} c:settle() end }' >s.lua

# has_seeds FILE SEEDS NAME
has_seeds()
{
    seeds=$(sqlite3 "$1" 'SELECT group_concat(seed) FROM (SELECT seed FROM run ORDER BY 1)' 2>&1) || true
    [ "$seeds" = "$2" ] || fail "$3: $1 has the seeds $seeds, not $2"
}

# copy_killed FILE: creates a database whose seeds, 101 and 102, are only in its -wal file.
copy_killed()
{
    cp killed.db "$1"
    cp killed.db-wal "$1-wal"
}

run sweep s.lua --seeds 1..2 --db shard.db
cp shard.db open.db
sqlite3 open.db 'PRAGMA journal_mode = WAL' 'UPDATE run SET seed = seed + 100' \
    '.shell cp open.db killed.db && cp open.db-wal killed.db-wal' >/dev/null

cp killed.db-wal merged.db-wal
run merge merged.db shard.db
expect 0 '' 'merge with an orphaned log'
has_seeds merged.db 1,2 'merge with an orphaned log'

cp killed.db-wal swept.db-wal
run sweep s.lua --seeds 3..3 --db swept.db
has_seeds swept.db 3 'sweep with an orphaned log'

mkdir blocked.db-wal
run merge blocked.db shard.db
expect 3 'blocked.db: its -wal file cannot be removed' 'a log that cannot be removed'
[ "$(echo blocked.db*)" = blocked.db-wal ] || fail "a refused merge leaves $(echo blocked.db*)"

mkdir orphan both killed
cp shard.db orphan/results.db
cp killed.db-wal orphan/previous.db-wal
cp shard.db both/results.db
copy_killed both/previous.db
copy_killed killed/results.db
for folder in orphan both killed; do
    run_without_plots sweep s.lua --seeds 3..3 --out $folder
    expect 0 '' "--out $folder"
    has_seeds $folder/results.db 3 "--out $folder"
done
has_seeds orphan/previous.db 1,2 'an orphaned log of previous.db'
has_seeds both/previous.db 1,2 'a log of the replaced previous.db'
has_seeds killed/previous.db 101,102 'a log of results.db'

# The sweep starts while a sqlite3 shell has the database open, which keeps its log in use.
mkdir held
copy_killed held/results.db
cp shard.db held/previous.db
sqlite3 held/results.db 'SELECT count(*) FROM run' \
    ".shell '$program' sweep s.lua --seeds 3..3 --out held 2>err.txt || true" >/dev/null
grep -q 'results.db: another program has it open' err.txt || fail "an open database: $(cat err.txt)"
has_seeds held/results.db 101,102 'an open database'
has_seeds held/previous.db 1,2 'an open database'

# A sweep whose folder is replaced meanwhile does not report the other sweep's runs as its own.
"$program" sweep s.lua --seeds 1..100000 --budget 2s --out removed >first.txt 2>&1 &
until [ -s removed/results.db-wal ]; do sleep 0.05; done
kill -STOP $!
rm -r removed
run_without_plots sweep s.lua --seeds 3..3 --out removed
kill -CONT $!
code=0
wait $! || code=$?
{ [ "$code" -eq 3 ] && grep -q 'removed or renamed' first.txt; } || fail "a removed folder: $code: $(cat first.txt)"
has_seeds removed/results.db 3 'a removed folder'
finish
