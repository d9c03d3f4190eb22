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
    run sweep a.lua --seeds 1..30 --no-verdict --db "$name.db" "$@"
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

sweep old
sweep new --set idle=1
gate 0 '^PASS  no significant change$'
sweep new --set fault=refuse --set every=3
gate 1 '^FAIL  worse: refused writes, no writer'
gate 1 '^FAIL' --gate no_writer=1m --gate refused=5%
gate 0 '^PASS  worse but allowed: refused writes, no writer$' --gate no_writer=1m --gate refused=90%
gate 2 'not a percentage' --gate refused=x%
gate 1 '^FAIL  worse: refused writes; .*allowed: no writer' --gate refused=3 --gate no_writer=1m
grep -Eq '^refused writes +0 in all +[0-9]+ in all +\+3 in all +worse$' out.txt || fail "a named count is no sum: $(cat out.txt)"
gate 1 '^FAIL  worse: no writer; ' --gate refused=90% --gate no_writer=0s
gate 1 '^FAIL  worse: refused writes, no writer' --gate visible.p50=1h
[ "$(grep -E '^visible.p50 ' out.txt | grep -Eo '[+][0-9]+ [a-z]+')" = '+60 min' ] || fail "visible.p50 is not one row: $(cat out.txt)"
run report new.db --against old.db --gate lag.p99=1h
expect 0 '' 'another gate'
has out.txt 'PASS  worse but not gated: refused writes, no writer'
gate 1 '"figure":"refused","unit":"share","before":0.0,[^}]*"verdict":"worse","closed":true' --json
run_without_plots report new.db --against old.db --gate all --markdown --out page
for file in out.txt page/report.md page/index.html; do has "$file" 'worse: refused writes, no writer' 'late or never'; done
sweep new --set fault=refuse --set every=15
gate 0 '^UNDECIDED  cannot tell: refused writes; try 1[0-9][0-9] seeds'
grep -Eq '^reproduce: replisim run a.lua --seed (15|30) ' out.txt || fail "UNDECIDED names no run: $(cat out.txt)"
sweep often --set fault=refuse --set every=4
sweep seldom --set fault=refuse --set every=28
run report often.db --against seldom.db --gate all
head -n 1 out.txt | grep -q '^UNDECIDED  cannot tell: refused' || fail "more frequent harm: $(cat out.txt)"
cp a.lua renamed.lua
rm new.db
run sweep renamed.lua --seeds 1..30 --config replication_enabled=false --db new.db
gate 1 '^FAIL  worse: never visible'
has out.txt 'replication_enabled: true -> false'

# ---- Each row fails the gate alone
while IFS='|' read -r label change; do
    cp old.db new.db
    sqlite3 new.db "UPDATE $change"
    gate 1 "^FAIL  worse: $label\$"
done <<'END'
lost writes|outcome SET lost = 1
never visible, late or never|outcome SET never_visible = 1
refused writes|outcome SET unanswered = 5
late or never|outcome SET late = 1
visible p50|outcome SET p50_s = 1
visible p90|outcome SET p90_s = NULL
longest wait|outcome SET slowest_s = 5
wrong rows|outcome SET wrong_rows_s = 20
incomplete answers|service SET seconds = 2 WHERE name = 'incomplete'
no reader|outage SET seconds = 2 WHERE name = 'no_reader'
dead endpoint|outcome SET dead_endpoint_s = 2
restarts|outcome SET restarts = 1
unready pods|outcome SET unready = 1
broken guarantees .kept.|guarantee SET status = 'broken' WHERE name = 'kept'
END
cp old.db plain.db
cp old.db long.db
sqlite3 long.db 'UPDATE outcome SET lost = 1'
cp long.db short.db
sqlite3 short.db 'UPDATE outcome SET timed = timed / 2'
run report short.db --against long.db --gate all
expect 0 '' "the same loss in a shorter scenario"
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
gate 1 '^FAIL  worse: ready but behind, accepted attacks, broken guarantees .kept.; better: broken guarantees .available.$'
cp plain.db new.db
gate 0 '^UNDECIDED  not compared: ready but behind, accepted attacks'

# ---- A baseline without an outcome is compared in what it has
cp plain.db old.db
sqlite3 old.db 'DROP TABLE outcome'
gate 0 '^PASS  no significant change$'
has out.txt 'not compared'
sweep new --set fault=refuse
gate 1 '^FAIL  worse: refused writes, no writer'

# ---- Whole scenarios
cp plain.db old.db
sweep new --set fault=check --set every=30
gate 1 '^FAIL  newly failing: a'
sweep new b.lua
gate 1 '^FAIL  newly failing: b.*1 scenario added'
cp new.db old.db
gate 0 '^UNDECIDED .*1 scenario ended early on both sides'
! sed -n '/^b against/,/^$/p' out.txt | grep -w same || fail "a scenario that ended early is the same"
sweep new b.lua --set fault=refuse
gate 1 '^FAIL  worse in (a|b): refused writes, no writer; worse in (a|b): '
cp plain.db new.db
gate 0 '1 scenario removed'
sweep new --set fault=error --set every=30
gate 2 'ended without a result'
cp new.db old.db
cp plain.db new.db
gate 2 'ended without a result'
sweep old --set fault=error
gate 0 '^UNDECIDED  nothing was compared; 1 scenario added$'
sed 's/"a"/"c"/; s/c:sleep(5)/c:nap()/' a.lua >c.lua
sweep old c.lua
sed 's/"a"/"c"/' a.lua >c.lua
sweep new c.lua
gate 0 '^PASS  no significant change; 1 scenario added$'
has out.txt 'c against the baseline, with no seeds to compare'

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
finish
