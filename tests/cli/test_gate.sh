#!/bin/sh
# `report --gate all` fails for each kind of harm, and says what it could not compare.
# usage: test_gate.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

cat >a.lua <<'END'
return { name = "a", closing = "short", shortcuts = true, params = { fault = "none", every = 1, idle = 0 },
  cluster = { writers = 1, readers = 1, voters = 1 },
  run = function(c)
    local fault = c.seed % c.params.every == 0 and c.params.fault
    c:sleep(c.params.idle)
    c:clients{ rate = "60/min", bytes = "1KiB" }
    c:sleep(5)
    if fault == "refuse" then c:node("writer-1"):restart{ down = "5s" } end
    if fault == "stuck" then c:wait(function() return false end, "1s") end
    if fault == "error" then error("wrong") end
    c:check(fault ~= "check", "a check")
    c:sleep(5)
  end }
END
sed 's/"a"/"b"/; s/"none"/"stuck"/' a.lua >b.lua

# sweep NAME OPTION...: writes NAME.db.
sweep()
{
    name=$1
    shift
    rm -f "$name.db"
    run sweep a.lua --seeds 1..30 --no-verdict --quiet --db "$name.db" "$@"
}

# gate CODE PATTERN [OPTION...]: compares new.db with old.db, and matches the first line.
gate()
{
    wanted=$1 title=$2
    shift 2
    run report new.db --against old.db --gate all "$@"
    expect "$wanted" '' "$title"
    cat out.txt err.txt | head -n 1 | grep -Eq -- "$title" || fail "not '$title': $(cat out.txt err.txt)"
}

refusals='refused writes from 0 to [0-9.]+ on average, [0-9.]+ in the worst run; also no writer$'
sweep old
sweep new --set idle=1
gate 0 '^PASS  no change$'
sweep new --set fault=refuse --set every=3
gate 1 "^FAIL  worse: $refusals"
grep -Eq '^refused writes .* worse in 10 of 30 seeds$' out.txt || fail "a worse row counts no seeds: $(cat out.txt)"
has out.txt 'Zero in every run: lost writes, never visible, '
! grep -E '^(lost writes|never visible) ' out.txt || fail "a row of zeros is in the table"
gate 1 '^FAIL' --gate no_writer=1m --gate refused=5%
gate 0 "^PASS  worse but allowed: $refusals" --gate no_writer=1m --gate refused=90%
gate 2 'not a percentage' --gate refused=x%
gate 1 '^FAIL  worse: refused writes from 0 to [0-9]+ in all$' --gate refused=3 --gate no_writer=1m
has out.txt '  worse but allowed: no writer from 0 s to '
grep -Eq '^refused writes +0 in all +[0-9]+ in all +\+3 in all +worse in' out.txt || fail "a named count is no sum: $(cat out.txt)"
gate 1 '^FAIL  worse: no writer from 0 s to [0-9.]+ s on average, [0-9.]+ s in the worst run$' --gate refused=90% --gate no_writer=0s
gate 1 "^FAIL  worse: $refusals" --gate visible.p50=1h
[ "$(grep -E '^visible.p50 ' out.txt | grep -Eo '[+][0-9]+ [a-z]+')" = '+60 min' ] || fail "visible.p50 is not one row: $(cat out.txt)"
run report new.db --against old.db --gate lag.p99=1h
expect 0 '' 'another gate'
grep -Eq "^PASS  worse but not gated: $refusals" out.txt || fail "another gate: $(cat out.txt)"
gate 1 '"figure":"refused","unit":"share","before":0.0,[^}]*"verdict":"worse","closed":true' --json
run_without_plots report new.db --against old.db --gate all --markdown --out page
for file in out.txt page/report.md page/index.html; do
    has "$file" 'worse: refused writes from 0 to ' '; also no writer' 'not visible in time'
done
sweep new --set fault=refuse --set every=15
gate 0 '^PASS  unproven: refused writes from 0 to 0[.][0-9]+ on average, 6 in the worst run; try 1[0-9][0-9] seeds'
grep -Eq '^reproduce: replisim run a.lua --seed (15|30) ' out.txt || fail "an unproven rise names no run: $(cat out.txt)"
sweep often --set fault=refuse --set every=4
sweep seldom --set fault=refuse --set every=28
run report often.db --against seldom.db --gate all
head -n 1 out.txt | grep -q '^PASS  unproven: refused' || fail "more frequent harm: $(cat out.txt)"
cp a.lua renamed.lua
rm new.db
run sweep renamed.lua --seeds 1..30 --config replication_enabled=false --db new.db
gate 1 '^FAIL  worse: never visible from 0 to 10; also visible p50'
has out.txt 'replication_enabled: true -> false'

# ---- Each row fails the gate alone
while IFS='|' read -r label change; do
    cp old.db new.db
    sqlite3 new.db "UPDATE $change"
    gate 1 "^FAIL  worse: $label\$"
done <<'END'
lost writes from 0 to 1|outcome SET lost = 1
never visible from 0 to 1; also not visible in time|outcome SET never_visible = 1
refused writes from 0 to 5|outcome SET unanswered = 5
not visible in time from 0 to 1|outcome SET late = 1
visible p50 from [0-9.]+ ms to 1 s on average, 1 s in the worst run|outcome SET p50_s = 1
visible p90 from [0-9.]+ ms to never|outcome SET p90_s = NULL
slowest visible write from [0-9.]+ ms to 5 s on average, 5 s in the worst run|outcome SET slowest_s = 5
wrong rows from 0 s to 20 s|outcome SET wrong_rows_s = 20
incomplete answers from 0 s to 2 s|service SET seconds = 2 WHERE name = 'incomplete'
no reader from 0 s to 2 s|outage SET seconds = 2 WHERE name = 'no_reader'
dead endpoint from 0 s to 2 s|outcome SET dead_endpoint_s = 2
restarts from 0 to 1|outcome SET restarts = 1
unready pods from 0 to 1|outcome SET unready = 1
broken guarantees .kept. from 0 to 1|guarantee SET status = 'broken' WHERE name = 'kept'
END
cp old.db plain.db
cp old.db long.db
sqlite3 long.db 'UPDATE outcome SET lost = 1'
cp long.db short.db
sqlite3 short.db 'UPDATE outcome SET timed = timed / 2'
run report short.db --against long.db --gate all
expect 0 '' "the same loss in a shorter scenario"
[ "$(sed -n 2p out.txt)" = '  both sides lose writes: 1 per run before, and 1 after' ] || fail "a shared loss: $(cat out.txt)"
cp long.db more.db
sqlite3 more.db 'UPDATE outcome SET lost = 2'
run report more.db --against long.db --gate all
expect 1 '' "one more lost write in each run"
for row in 0:1 29:1 30:0; do
    run report more.db --against long.db --gate "lost=${row%:*}"
    expect "${row#*:}" '' "30 more lost writes, and --gate lost=${row%:*}"
done
sqlite3 long.db 'UPDATE outcome SET lost = 3, timed = 5 * timed'
run report long.db --against short.db --gate all
expect 1 '' "more lost writes, but a smaller share"
sqlite3 old.db "UPDATE guarantee SET status = 'broken' WHERE name = 'available';
    UPDATE outcome SET attacks = 2, attacks_accepted = 1, behind_s = 0"
sqlite3 new.db 'UPDATE outcome SET attacks = 2, attacks_accepted = 2, behind_s = 9'
gate 1 '^FAIL  worse: broken guarantees .kept. from 0 to 1; also ready but behind, accepted attacks$'
has out.txt '  better: broken guarantees (available) from 1 to 0'
cp plain.db new.db
gate 3 '^UNDECIDED  not compared: ready but behind; also accepted attacks'

# ---- A baseline without an outcome is compared in what it has
cp plain.db old.db
sqlite3 old.db 'DELETE FROM outcome'
gate 0 '^PASS  no change in the metrics that both sides have$'
has out.txt 'not compared'
sweep new --set fault=refuse
gate 1 "^FAIL  worse: $refusals"

# ---- Whole scenarios
cp plain.db old.db
sweep new --set fault=check --set every=30
gate 1 '^FAIL  newly failing: a'
sweep new b.lua
gate 1 '^FAIL  newly failing: b.*1 scenario added'
cp new.db old.db
gate 3 '^UNDECIDED  equal numbers, but unproven; 1 scenario ended early on both sides$' --verbose
sed -n '/^-- b$/,/^$/p' out.txt >b.txt
has b.txt unproven
lacks b.txt same
sweep new b.lua --set fault=refuse
gate 1 "^FAIL  worse in (a|b): $refusals"
has out.txt '  in a: refused writes from 0 to ' '  in b: refused writes from 0 to '
cp plain.db new.db
gate 0 '1 scenario removed'
sweep new --set fault=error --set every=30
gate 2 'ended without a result'
cp new.db old.db
cp plain.db new.db
gate 2 'ended without a result'
sweep old --set fault=error
gate 3 '^UNDECIDED  nothing was compared; 1 scenario added$'
sed 's/"a"/"c"/; s/c:sleep(5)/c:nap()/' a.lua >c.lua
sweep old c.lua
sed 's/"a"/"c"/' a.lua >c.lua
sweep new c.lua
gate 0 '^PASS  no change in the metrics that both sides have; 1 scenario added$' --verbose
grep -A 1 '^-- c$' out.txt | grep -q '^no seeds ' || fail "an added scenario has seeds to compare: $(cat out.txt)"

# ---- A key that no release of the run uses
run run a.lua --config cluster.replication_reconciliation_interval_seconds=30 --config wal.enabled=true
has out.txt 'ignored replication_reconciliation_interval_seconds, which its release' 'ignored wal.enabled. Such keys'
run run a.lua --config replication_reconciliation_interval_seconds=30 --config wal.enabled=true --release arc-26.09
lacks out.txt 'ignored'

sweep old --release arc-26.09
sweep new --release arc-26.09 --set fault=stuck
gate 1 '^FAIL  worse: .*failed checks'
cp new.db old.db
gate 2 'nothing was compared'

# ---- The first line tells of runs that no row counts
sweep old --release arc-26.09
sweep new --release arc-26.09 --set fault=error --set every=3
run report new.db --against old.db
head -n 1 out.txt | grep -q '^MEASURED  more runs have no result: 10 of 30, against 0 of 30 before' || fail "errors: $(cat out.txt)"
sed 's/if fault == "error".*/if fault == "stop" then c:node("writer-1"):stop() c:node("writer-1"):start() end/' a.lua >stop.lua
for side in old:none new:stop; do
    rm "${side%:*}.db"
    run sweep stop.lua --release arc-26.09 --config ingest.max_buffer_age_ms=5000 --set "fault=${side#*:}" \
        --seeds 1..10 --no-verdict --db "${side%:*}.db"
done

# ---- A property that the baseline never violates is a row
gate 1 '^FAIL  worse: newly violated properties .last-copy. from 0 to 1' --accept a/no_writer
has out.txt 'accept: --accept a/properties.last-copy,a/properties.mac-binds-all'
gate 0 '^PASS  ' --accept a/no_writer,a/properties.last-copy,a/properties.mac-binds-all
head -n 2 out.txt | tr -s ' \n' ' ' | grep -q 'accepted: a/properties' || fail "accepted rows: $(cat out.txt)"
has out.txt '  more runs fail: 10 of 10, against 0 of 10 before'
sqlite3 new.db "UPDATE violation SET tolerated = 1; UPDATE run SET end = 'pass'"
gate 1 '^FAIL  worse: newly violated properties' --accept a/no_writer
cp new.db old.db
gate 0 '^PASS  no change$'
sqlite3 old.db "DELETE FROM violation WHERE property = 'last-copy'"
sqlite3 new.db "DELETE FROM violation WHERE property = 'last-copy' AND run > 2"
gate 0 '^PASS  unproven: newly violated properties .last-copy. from 0 to 0.2'
sqlite3 old.db "UPDATE document SET result = json_set(result, '\$.without', json_array('last-copy'))"
gate 3 '^UNDECIDED  not compared: newly violated properties .last-copy.'
finish
