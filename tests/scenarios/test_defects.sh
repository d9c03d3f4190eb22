#!/bin/sh
# Each named defect of Arc shows in its scenario, and is gone with `cluster.without`.
# usage: test_defects.sh PROGRAM SOURCES [SEED]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
seed=${3:-1}
cp "$sources"/scenarios/reference/_*.lua .

# run_without SCENARIO VERSION NAMES: runs a bundled scenario without the defects, whose names are quoted for Lua.
run_without()
{
    file=$sources/scenarios/${1%%-*}/$(echo "${1#*-}" | tr - _).lua
    sed -e "s/^  cluster = {/& without = { $3 },/" \
        -e "/^  cluster = function/,/^  end,/s/return {/& without = { $3 },/" "$file" >scenario.lua
    run run scenario.lua --seed "$seed" --set "release=$2" --set shortcuts=true --json --quiet
    [ "$code" -le 1 ] || fail "$1 as $2 without $3: exit code $code: $(head -n 3 err.txt)"
}

fingerprint()
{
    grep -o '"fingerprint":"[0-9a-f]*"' out.txt
}

run run reference-last-buffer --json --quiet --set release=26.09.4 --set shortcuts=true
usual=$(fingerprint)
run_without reference-last-buffer 26.09.4 '"last-flush-not-registered", "pull-not-retried"'
[ "$(fingerprint)" = "$usual" ] || fail "removing defects that 26.09.4 lacks changes its run"
grep -q 'defects were removed[^"]*: last-flush-not-registered, pull-not-retried\.' out.txt ||
    fail "the result does not name the removed defects"

# Arc 27.01 syncs both the files that it flushes and those that it pulls.
for name in storage-unsynced-file-lost reference-power-loss; do
    run run "$name" --json --quiet --set release=arc-27.01
    grep -q '"lost":{"count":0,' out.txt || fail "$name loses files as arc-27.01"
done

run run reference-pre-vote-unanswered --set release=arc-27.01 --set pre_vote=false
expect 0 '' "an old and a new voter without pre-votes"
run run reference-cut-off-voter-returns --set release=arc-27.01 --config raft_pre_vote=false
expect 0 '' "needless elections that the operator has chosen"

# The error for an unknown name lists all defects, so each of them must have a row below.
echo 'return { name = "x", cluster = { without = { "bugs" } }, run = function() end }' >unknown.lua
run run unknown.lua
expect 2 "cluster.without 'bugs' is unknown; the choices are registration-not-retried, " "an unknown name"
sed 's/.*the choices are //; s/,//g; s/ and / /' err.txt | tr ' ' '\n' >names.txt

cat >rows.txt <<'END'
registration-not-retried 26.09.4 registers-all
last-flush-not-registered 26.09.2 scenario-check
unregistered-after-restart 26.09.4 nothing-forgotten
replay-not-registered 26.09.4 scenario-check
last-flush-stays-behind 26.09.4 last-copy
compaction-not-atomic 26.09.4 rows-stay
compaction-not-atomic 27.01.1 rows-stay
ready-before-catch-up 26.09.4 scenario-check
no-primary-handover 27.01.1 scenario-check
no-leadership-transfer 26.09.4 liveness
catch-up-without-leader 26.09.4 query-complete
lost-file-blocks-queries 26.09.4 scenario-check
pull-not-retried 26.06.3 converges
pull-queue-overflows 26.09.4 liveness
walk-sorts-each-page 26.09.4 liveness
own-files-not-pulled 26.06.3 converges
dead-writer-asked-first 26.09.4 liveness
writer-refuses-new-file 26.09.4 scenario-check
fetch-without-timeout 26.06.3 every-wait-bounded
leader-does-not-rejoin 26.06.3 lists-members
wal-replays-flushed-rows 26.09.2 scenario-check
wal-deleted-at-start 26.06.3 scenario-check
part-file-counts-as-present 26.06.3 intact-bytes
first-start-hashes-all 27.01.1 liveness
no-pre-vote 26.09.4 no-vain-election
pre-vote-unanswered 27.01.1 liveness
empty-volume-votes 26.09.4 consensus-safe
file-not-in-journal 27.01.1 nothing-forgotten
corrupt-peer-asked-again 26.09.1 converges
replay-accepted 26.09.4 no-replay
reader-wal-doubles-rows 26.09.4 readable
failed-flush-not-replayed 26.09.4 kept
missed-deletion-stays 26.09.4 no-resurrection
missed-deletion-stays 26.06.3 no-resurrection
rewrite-not-forwarded 26.09.4 registers-all
rewrite-not-forwarded 26.06.3 registers-all
query-gate-off 26.09.4 scenario-check
wal-off 27.01.1 kept
END
cut -d ' ' -f 1 rows.txt | uniq | cmp -s - names.txt || fail "the rows are not those of: $(cat names.txt)"

all=$(sed 's/.*/"&",/' names.txt | tr -d '\n')
while read -r name version property; do
    scenario=$(sed -n "/{\"$name\",/,/}/s/^ *\"\([a-z-]*\)\", .*/\1/p" "$sources/protocol/release_defects.c")
    run_without "$scenario" "$version" ""
    grep -q "\"property\":\"$property\"" out.txt || fail "$name: $scenario does not violate $property"
    for names in "\"$name\"" "$all"; do
        run_without "$scenario" "$version" "$names"
        ! grep -q "\"property\":\"$property\"" out.txt || fail "$scenario violates $property without $names"
    done
done <rows.txt
finish
