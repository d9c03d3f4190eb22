#!/bin/sh
# sweep --explore: picks follow from results, and the summary counts states.
# usage: test_explore.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

mkdir library
cat >library/trouble.lua <<'LUA'
return { name = "trouble", about = "Half a minute of trouble.", cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    c:every("2s", function() pcall(c.flush, c, { bytes = "1KiB" }) end)
    c:nemesis{ every = "2s..6s", heal = "1s..5s", until_ = "30s" }
    c:sleep("30s")
  end }
LUA
cat >library/calm.lua <<'LUA'
return { name = "calm", about = "Nothing happens.", cluster = { writers = 1, readers = 1 },
  closing = "short",
  run = function(c) c:flush{ bytes = "1KiB" } c:settle("1m") end }
LUA

# What does not depend on real time, of runs and summary.
timeless()
{
    sed -e 's/"wall_seconds":[^,]*,//' -e 's/"runs_per_second":[^,}]*//' -e 's/"jobs":[^,]*,//' out.txt
}

# With one job the same picks again.
run sweep library --explore --seeds 1..20 -j 1 --json --db one.db
expect 0 '' "an explored sweep"
timeless >one.txt
[ "$(grep -c '^{"scenario":"trouble"' one.txt)" -eq 20 ] || fail "runs of trouble: $(wc -l <one.txt)"
run sweep library --explore --seeds 1..20 -j 1 --json --db two.db
timeless >two.txt
cmp -s one.txt two.txt || fail "other picks: $(diff one.txt two.txt | cut -c1-300 | head -n 4)"
if command -v sqlite3 >/dev/null; then
    total=$(sqlite3 one.db 'SELECT sum(new_states) FROM novelty')
    tail -n 1 one.txt | grep -q "\"novelty\":{\"states\":$total," || fail "the database has $total states"
    [ "$(sqlite3 one.db "SELECT count(*) > 0 FROM cell WHERE fault = 'none'")" = 1 ] || fail "no cells"
fi
tail -n 1 one.txt | grep -q '"novelty":{"states":[0-9]*,"cells":{"none":{' || fail "no novelty"

# The summary names what was found, and with --reach what faults never met.
run sweep library --explore --seeds 1..6 -j 2 --curve curve.csv --reach
expect 1 '' "--reach of so few"
grep -q 'combinations of fault and protocol state' out.txt || fail "no table: $(cat out.txt)"
grep -Eq '^  none +[0-9]+ of [0-9]+; never: ' out.txt || fail "no empty cells: $(cat out.txt)"
[ "$(wc -l <curve.csv)" -eq 13 ] || fail "curve: $(cat curve.csv)"
run sweep library --explore --seeds 1..2
expect 0 '' "an explored sweep in words"
grep -Eq '^  states +[0-9]+ abstract states' out.txt || fail "no states: $(cat out.txt)"
run sweep library --seeds 1..2
expect 0 '' "a plain sweep"
grep -q 'abstract' out.txt && fail "states that nobody asked for: $(cat out.txt)"

# The option changes the order of the runs, and nothing in them.
run sweep library --seeds 1..20 -j 1 --json
timeless | grep -v '"summary"' | sort >plain.txt
grep -v '"summary"' one.txt | sort | cmp -s - plain.txt || fail "a plain sweep makes other runs"

# An earlier sitting's results are learnt from, and its runs are not run again.
run sweep library --explore --seeds 1..3 -j 1 --db part.db --json
expect 0 '' "a first sitting"
run sweep library --explore --seeds 1..3 -j 1 --db part.db --json --resume
expect 0 '' "a second one"
[ "$(wc -l <out.txt)" -eq 1 ] || fail "run again: $(wc -l <out.txt)"

run sweep library --explore
expect 2 'needs --budget' "--explore without an end"
run sweep library --explore --seeds 1..2 --db /dev/null/x.db
expect 2 '' "a file in place of the folder"
finish
