#!/bin/sh
# Runs without most checkers do not pass, and as a baseline they do not show that a violation is new.
# usage: test_report_lean.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

scenario 'expect = { judge = "clients", at_most = { lost = 0 } },' 'c:clients{ rate = "1/s" } c:sleep("20s")'
run sweep s.lua --manifests arc.yaml --seeds 1..12 --jobs 1 --db full.db
expect 0 '' 'the sweep'
for side in old new; do
    cp full.db $side.db
    python3 -S -c 'import sqlite3, sys
with sqlite3.connect(sys.argv[1]) as database:
    database.execute("UPDATE document SET result = json_set(result, ?, json(?))", ("$.lean", "true"))' $side.db
done

run report full.db --at-most lost=0
has out.txt PASS
run report new.db --at-most lost=0
expect 0 '' 'a report on lean runs'
has out.txt MEASURED
says 'most properties were not checked'
for old in old full; do
    run report new.db --against $old.db --gate all
    expect 0 '' "a gate against $old.db"
    has out.txt MEASURED
    says 'most properties were not checked'
done
run report full.db --against old.db --gate all
expect 0 '' 'a gate against lean runs'
has out.txt PASS
sqlite3 full.db "INSERT INTO violation SELECT id, 99, 'no-leaks', 'a/b', '', 0, '', 1, '' FROM run"
run report full.db --against old.db --gate all
expect 3 '' 'a violation that the baseline has not checked'
has out.txt 'UNDECIDED  not compared: newly violated properties (no-leaks)'
finish
