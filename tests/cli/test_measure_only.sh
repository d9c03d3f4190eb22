#!/bin/sh
# --measure-only gives the figures of a full run, but never its PASS. Idle waiting is cheap.
# usage: test_measure_only.sh PROGRAM SOURCES BUILD
. "$2/tests/cli/lib.sh"

cat >s.lua <<'LUA'
return { name = "s", about = "A reader restarts under load.", cluster = { writers = 1, readers = 1 },
  params = { holds = true, arrives = true, violates = false },
  expect = function(params) return { violates = params.violates and "converges" or nil } end,
  run = function(c)
    c:clients{ rate = "5/s", bytes = "64KiB" }
    c:sleep("2s")
    c:node("reader-1"):restart()
    c:check(c.params.holds, "the check")
    c:wait(function() return c.params.arrives end, "1s")
    c:sleep("3s")
  end }
LUA

# holds EXPRESSION NAME: the Python expression is true of the results `a` (a.json) and `b` (out.txt).
holds()
{
    python3 -c "import json; a, b = (json.load(open(n)) for n in ('a.json', 'out.txt')); assert $1" || fail "$2"
}

# is_measured NAME
is_measured()
{
    expect 0 '' "$1"
    grep -q '^MEASURED' out.txt || fail "$1 lacks MEASURED: $(cat out.txt)"
    ! grep -iE '\bpass(ed)?\b' out.txt || fail "$1 claims a pass"
}

"$program" run s.lua --json >a.json
run run s.lua --json --measure-only
holds 'b["verdict"] == "measured" and b["events"] < a["events"]' "the verdict"
holds 'all(a[key] == b[key] for key in ("lag_seconds", "visible_seconds", "writes", "lost"))' "the lag"
holds 'b["outcome"] == {k: v for k, v in a["outcome"].items() if k not in ("broken", "broken_count", "wrong_rows_s")}' "the outcome"
holds 'all(each["status"] == "not-judged" for each in b["guarantees"])' "the guarantees"

run_without_plots run s.lua --measure-only --set violates=true --out one
is_measured "a run"
run report one
expect 0 '' "a report on the folder of a run"
for option in --set=holds=false --set=arrives=false --at-most=lag.max=1ms; do
    run run s.lua --measure-only "$option"
    expect 1 '' "$option"
done
run run s.lua --measure-only --live replisim
expect 2 'cannot be combined with --live' "a live run"

run_without_plots sweep s.lua --seeds 1..6 --measure-only --out measured --junit junit.xml
is_measured "a sweep"
run_without_plots sweep s.lua --seeds 1..6 --out full
! grep 'verdict pass' measured/index.html || fail "the page claims a pass"
! grep -E 'No timeline|a different run' measured/*.html full/*.html || fail "a rerun differs from its run"
for gate in all guarantees=0% wrong_rows=0%; do
    run report full/results.db --against measured/results.db --gate $gate
    expect 2 'ran with --measure-only' "the gate $gate"
done
run report measured/results.db --against full/results.db --gate lost=0
grep -q '^MEASURED  ' out.txt || fail "a gate on measured runs: $(cat out.txt err.txt)"
grep -q '6 runs, 6 measured' junit.xml || fail "JUnit: $(cat junit.xml)"
run sweep s.lua --seeds 1..6 --resume --db measured/results.db
expect 2 'its parameters are .*--measure-only' "a full sweep that resumes a measurement"

# A guarantee that is already broken is not waited for, which ends the measurement of this outage.
cat >wal.lua <<'LUA'
return { name = "wal", cluster = { writers = 1, readers = 2 },
  run = function(c)
    c:clients{}
    c:sleep("5s")
    c:node("reader-1"):restart()
    c:flush{ files = 10, bytes = "1MiB", every = "1s" }
    c:sleep("5s")
  end }
LUA
set -- wal.lua --release arc-26.09 --config wal.enabled=true --json
"$program" run "$@" >a.json
run run "$@" --measure-only
holds 'a["outcome"]["broken"] and b["verdict"] == "measured" and not b["violations"]' "a broken guarantee"
holds 'a["outcome"]["incomplete_s"] == b["outcome"]["incomplete_s"] > 0' "an outage that never ends"

set -- model-rollout --release arc-26.09 --seed 7 --json --quiet
"$program" run "$@" --without kept --without readable >a.json
run run "$@"
holds '"kept" in b["outcome"]["broken"] and b["events"] < 1.5 * a["events"]' "the wait for a guarantee"
finish
