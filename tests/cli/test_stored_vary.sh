#!/bin/sh
# A database that a released version of `replisim sweep --vary` wrote is reported, resumed and merged with all its rows
# (tests/data/stored/varied.tar.gz).
# usage: test_stored_vary.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
tar -xzf "$2/tests/data/stored/varied.tar.gz" --strip-components 1 --no-same-owner
cp varied.db original.db

sweep()
{
    run sweep varied.lua --vary bytes=1KiB,1MiB --vary replication_pull_workers=1,4 --jobs 1 "$@"
}

# expect_report DATABASE: its report has every number that the released version reported.
expect_report()
{
    run report "$1" --csv
    expect 0 '' "the report of $1"
    python3 -c 'import csv, sys
old = list(csv.DictReader(open("varied.csv")))
new = [{column: row.get(column) for column in old[0]} for row in csv.DictReader(sys.stdin)]
missing = [row for row in old if row not in new]
sys.exit(f"{len(missing)} rows, such as {missing[0]}" if missing else 0)' <out.txt || fail "the report of $1 lacks rows"
}

# expect_rows DATABASE: it has each row that the sample has for a run. Runs are matched by path and seed.
expect_rows()
{
    python3 -c 'import sqlite3, sys
old, new = sqlite3.connect("original.db"), sqlite3.connect(sys.argv[1])
for table, in old.execute("SELECT name FROM sqlite_master WHERE type = ? AND name != ?", ("table", "sweep")):
    names = [f"t.[{row[1]}]" for row in old.execute(f"PRAGMA table_info({table})") if row[1] not in ("id", "run", "sweep")]
    columns, key = ", ".join(names), "id" if table == "run" else "run"
    query = f"SELECT r.path, r.seed, {columns} FROM {table} t JOIN run r ON r.id = t.{key} WHERE r.seed <= 2"
    rows = sorted(old.execute(query), key=repr)
    if not rows or rows != sorted(new.execute(query), key=repr):
        sys.exit(f"the table {table} differs")' "$1" || fail "$1 lacks stored rows"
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
expect_report varied.db
expect_runs 2
run report varied.db --by bytes --out page
expect 0 '' "--by"
has out.txt 'stored-varied replication_pull_workers=1' 'stored-varied replication_pull_workers=4'
has page/index.html 1KiB 1MiB
cmp -s varied.db original.db || fail "reading changed the file"

# ---- Resuming repeats no run, and adds the missing seed to each combination ----
sweep --seeds 1..2 --db varied.db --resume --force
expect 1 '' "resume"
has out.txt '8 runs were already in the database' '4 passed, 4 failed' 'the writes are too large' \
    'reproduce: replisim run varied.lua --seed 1 --set bytes=1MiB --config replication_pull_workers=1'
expect_report varied.db
sweep --seeds 1..3 --db varied.db --resume --force
expect 1 '' "resume with another seed"
has out.txt '8 runs were already in the database' '6 passed, 6 failed'
expect_rows varied.db
run report varied.db --csv
expect_runs 3

# ---- Merging, alone and with a new database ----
run merge alone.db original.db
expect 0 '' "merge"
expect_report alone.db
sweep --seeds 3..3 --db new.db
run merge merged.db new.db original.db --force
expect 0 '' "merge with a new database"
expect_rows merged.db
run report merged.db --csv
expect_runs 3
finish
