#!/bin/sh
# On a full disk, sweep, merge and report print an error that names the place, and leave no temporary file.
# usage: test_full_disk.sh PROGRAM SOURCES
set -eu
if [ -z "${HAS_OWN_MOUNTS:-}" ]; then
    unshare -rm sh -c 'mount -t tmpfs none /mnt' || exit 77
    HAS_OWN_MOUNTS=1 exec unshare -rm sh "$0" "$@"
fi
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
unset SQLITE_TMPDIR
mkdir small
mount -t tmpfs none small
trap 'umount -l "$scratch/small"; rm -rf "$scratch"' EXIT

# resize LIMIT: empties the small file system, and limits its size or its number of files.
resize()
{
    rm -f small/*
    mount -o "remount,size=64m,nr_inodes=64,$1" small
}

expect_empty()
{
    [ -z "$(ls -A small)" ] || fail "$1 has left $(ls -A small)"
}

cat >tiny.lua <<'END'
return { name = "tiny", cluster = { writers = 1, readers = 1, consensus = "ideal" }, closing = "short",
  run = function(c) c:flush{ files = 2, bytes = "1KiB" } c:settle("1m") end }
END
run sweep tiny.lua --seeds 1..20 --jobs 1 --db all.db --quiet
expect 0 '' "a sweep with enough space"
# SQLite creates a temporary file only beyond its cache of 2 MB, so this database is padded.
cp "$sources/tests/data/stored/sweep-3.db" older.db
chmod u+w older.db
sqlite3 older.db "UPDATE document SET result = result || printf('%1000000s', '')"

# ---- The disk fills while merge creates the tables, commits, locks the names, or writes its cache in a statement ----
for row in size=4k:all size=64k:all size=256k:all nr_inodes=1:all nr_inodes=2:all nr_inodes=3:all size=256k:older size=3m:older; do
    resize "${row%:*}"
    run merge small/new.db "${row#*:}.db"
    expect 3 'small/new.db.*(disk is full|No space left)' "merge with $row"
    expect_empty "merge with $row"
done

# ---- The disk fills while a sweep creates its database, or stores runs. It can then be resumed ----
for size in 4k 192k 320k 1m; do
    resize size=$size
    run sweep tiny.lua --seeds 1..20 --jobs 1 --db small/runs.db --quiet
    [ "$code" -eq 2 ] || expect 3 '' "a sweep with $size"
    grep -q 'small/runs.db: the disk is full' err.txt || fail "a sweep with $size: $(cat err.txt)"
    mount -o remount,size=64m small
    run sweep tiny.lua --seeds 1..20 --jobs 1 --db small/runs.db --quiet --resume
    expect 0 '' "resuming the sweep with $size"
    [ "$(sqlite3 small/runs.db 'SELECT count(*) FROM run')" -eq 20 ] || fail "the sweep with $size lacks runs"
done

# ---- TMPDIR is full ----
export TMPDIR="$scratch/small"
advice="cannot be written in $TMPDIR: .*; set TMPDIR"
for limit in size=4k size=1m size=3m nr_inodes=1; do
    resize $limit
    run report older.db
    expect 2 "older.db: .*$advice" "report with $limit"
done
# With 5 MiB, the migrated copy fits, but the second copy that merge makes does not.
for size in 4k 5m; do
    resize size=$size
    run merge new.db older.db
    expect 2 "older.db: .*$advice" "merge with a TMPDIR of $size"
    [ "$(echo new.db*)" = 'new.db*' ] || fail "merge with a TMPDIR of $size has left $(echo new.db*)"
done
resize size=4k
run sweep tiny.lua --seeds 1..1000 --jobs 1 --quiet
expect 3 "$advice" "a sweep without --db"
expect_empty "a sweep without --db"
finish
