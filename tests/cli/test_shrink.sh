#!/bin/sh
# A failing scenario becomes a small one that fails alike, the same with any number of jobs; one that holds
# is refused. usage: test_shrink.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# A defect of `arc`: what may not be fetched thrice is given up. Trouble around it does not matter.
cat >planted.lua <<'LUA'
local load = require "_load"
return { name = "planted", about = "A refused origin among other trouble.", closing = "short",
  shortcuts = true, params = { files = 3, release = "current" },
  cluster = function(params) return { readers = 2, release = params.release } end,
  run = function(c)
    for i = 1, 6 do
      c:node("reader-2"):pause("100ms")
      c.net:link("reader-1", "reader-2", { latency = "1ms..5ms" })
      c:sleep("1s..2s")
    end
    c.net:refuse("writer-1")
    load.flush(c)
    c:sleep("20s")
    c.net:heal()
    c:sleep("5s")
  end }
LUA
cat >_load.lua <<'LUA'
return { flush = function(c) c:flush{ files = c.params.files, bytes = "1KiB..2KiB" } end }
LUA
cat >judged.lua <<'LUA'
return { name = "judged", about = "Its own check sees a pause.", closing = "short",
  cluster = { readers = 1 },
  run = function(c)
    local before = #c:manifest()
    c:flush{ files = 2, bytes = "1KiB" }
    for i = 1, 4 do c:node("reader-1"):pause("1ms") c:sleep("10ms") end
    c:settle("1m")
    c:check(#c:manifest() == before, "files came")
  end }
LUA

run shrink planted.lua --set release=arc --set files=2 --out small.lua -j 1 --json
expect 0 '' "a planted failure"
grep -q '"property":"kept"' out.txt || fail "another property: $(cat out.txt)"
grep -q '"decisions":13,"kept":1,' out.txt || fail "trouble that is kept: $(cat out.txt)"
run run small.lua --json
expect 1 '' "the small scenario"
grep -q '"property":"converges"' out.txt || fail "the small scenario fails otherwise"
if grep -Eq 'require|params|pause|for i' small.lua; then
    fail "not small: $(cat small.lua)"
fi
run shrink planted.lua --set release=arc --set files=2 -j 3 -q
expect 0 '' "to standard output"
tail -n +7 small.lua >one.lua
tail -n +7 out.txt >both.lua
cmp -s one.lua both.lua || fail "jobs change the result: $(diff one.lua both.lua)"

# Load that the failure needs is a loop, and the file of one of its flushes is still told by it. The first sentences
# say what is done, the last line what comes next.
cat >load.lua <<'LUA'
return { name = "load", about = "A refused origin behind much load.", closing = "short",
  cluster = { readers = 2, release = "arc" },
  run = function(c)
    local made = {}
    for i = 1, 30 do made[i] = c:flush{ files = 2, bytes = "1KiB..2KiB" } c:sleep("2s") end
    c:delete(made[11][2])
    c.net:refuse("writer-1")
    c:flush{ bytes = "1KiB" }
    c:sleep("20s")
    c.net:heal()
    c:sleep("5s")
  end }
LUA
run_on_terminal shrink load.lua --out load-small.lua --tries 1
expect 0 'Shrinking the failing run' "load that stays"
grep -Eq 'One run takes [0-9.]+ m?s\. A search typically needs 150 runs' err.txt || fail "no word of how long it takes: $(cat err.txt)"
grep -q '^next: replisim explain load-small.lua --seed 1 --out cause$' out.txt || fail "no next command: $(cat out.txt)"
grep -q 'for i = 1, 30 do' load-small.lua || fail "sixty lines are no loop: $(cat load-small.lua)"
grep -q 'c:delete(f\[11\]\[2\])' load-small.lua || fail "the file of a flush in a loop: $(cat load-small.lua)"
run run load-small.lua -q
expect 1 '' "the folded scenario"

# A judgement of the script's own: its text is kept, what does not matter goes.
run shrink judged.lua --out judged-small.lua -q
expect 0 '' "a failed check"
run run judged-small.lua
expect 1 '' "the small judgement"
if grep -q 'pause' judged-small.lua; then
    fail "a pause is left: $(cat judged-small.lua)"
fi

# A check of the scenario's own goes on meaning something: what passes as `current` still does, whatever the check
# needs: a wait, a loop that fills a table, or a release that is a parameter.
cat >lost.lua <<'LUA'
return { name = "lost", about = "A reader loses its volume, and reports ready.", closing = "short",
  shortcuts = true, cluster = { readers = 2 }, network = { latency = "60ms" }, expect = { accept = { "arc" } },
  run = function(c)
    c:flush{ files = 20, bytes = "64KiB" }
    c:settle()
    local n = c:node("reader-2"):replace{ identity = "stable", volume = "lost", grace = 0 }
    c:wait(function() return n:ready() end, "1m", "reader-2 is ready again")
    c:check(n:holds_all(), "reader-2 is ready without its files")
  end }
LUA
cat >drain.lua <<'LUA'
return { name = "drain", about = "The leader restarts while another node registers files.", closing = "short",
  shortcuts = true, params = { release = "current" }, expect = { accept = { "arc" } },
  cluster = function(params) return { writers = 3, readers = 0, release = params.release } end,
  run = function(c)
    local mine
    c:go(function() mine = c:node("writer-2"):flush{ files = 60, bytes = "1KiB", every = "200ms" } end)
    c:sleep("400ms")
    c:rotate{ nodes = { "writer-1" }, grace = "30s", volume = "keep" }
    c:wait(function() return mine end, "1m", "the load ends")
    c:sleep("5s")
    local there = {}
    for _, file in ipairs(c:manifest()) do there[file.path] = true end
    for _, path in ipairs(mine) do c:check(there[path], "not registered: " .. path) end
  end }
LUA
for name in lost drain; do
    run shrink $name.lua --set release=arc --out $name-small.lua -q
    expect 0 '' "$name under arc"
    run run $name-small.lua -q
    expect 1 '' "the small $name"
    grep -q 'release = "arc"' $name-small.lua || fail "$name: the release is gone: $(cat $name-small.lua)"
    sed 's/release = "arc"/release = "current"/' $name-small.lua >$name-current.lua
    run run $name-current.lua -q
    expect 0 '' "the small $name as current"
done

# A fault whose result is kept is left out, and the script goes on with the node that it was for.
run explain lost.lua --set release=arc -q
expect 0 '' "a replaced node explained"
grep -A1 'local n = .*:replace{' out.txt | grep -q 'without it: the run passes' || fail "not left out: $(cat out.txt)"

# One check is not taken for another: without the restart the first one fails, and that is another failure.
cat >two.lua <<'LUA'
return { name = "two", about = "Two checks, of which one fails.", closing = "short",
  cluster = { readers = 2 },
  run = function(c)
    local began = c:now()
    c:node("reader-1"):restart{}
    c:check(c:now() > began, "reader-1 restarted too fast")
    c:node("reader-2"):pause("20s")
    local path = c:flush{ files = 1, bytes = "1KiB" }[1]
    c:sleep("5s")
    c:check(c:node("reader-2"):has(path), "reader-2 came too late")
  end }
LUA
run explain two.lua -q
expect 0 '' "two checks explained"
grep -q '^necessary faults (1 of 2):' out.txt || fail "no fault of two is necessary: $(cat out.txt)"
grep -A1 ':pause("20s")' out.txt | grep -q 'without it: the run passes' ||
    fail "the pause is not named: $(cat out.txt)"
run shrink two.lua --out two-small.lua -q
expect 0 '' "two checks made small"
run run two-small.lua -q
expect 1 '' "the small one of two checks"
grep -q 'reader-2 came too late' out.txt || fail "another check fails: $(cat out.txt two-small.lua)"
sed '/:pause/d' two-small.lua >two-quiet.lua
run run two-quiet.lua -q
expect 0 '' "the small one of two checks without its fault"

# The one fault that matters is named, and what comes of leaving it out.
run explain planted.lua --set release=arc --set files=2 -q
expect 0 '' "an explanation"
grep -q '^necessary faults (1 of 13):' out.txt || fail "no necessary faults: $(cat out.txt)"
grep -A1 'c.net:refuse("writer-1")' out.txt | grep -q 'without it: the run passes' || fail "not left out: $(cat out.txt)"
grep -q '^the rule: kept' out.txt || fail "no rule"
grep -q '^reproduce: replisim run planted.lua --seed 1 --set release=arc --set files=2' out.txt || fail "no repeat line"
run explain planted.lua -q
expect 2 'does not fail with seed 1' "nothing to explain"

# Both say the same of a fault that the restarts of the final checks make needless.
cat >closing.lua <<'LUA'
return { name = "closing", about = "A writer restarts, as all nodes do in the final checks.",
  cluster = { writers = 3, readers = 0, release = "phase2" },
  run = function(c)
    c:flush{ files = 3, bytes = "1KiB" }
    c:sleep("2s")
    c:rotate{ nodes = { "writer-1" }, volume = "keep" }
    c:settle()
  end }
LUA
run explain closing.lua --seed 2 -q
grep -q '^no fault was necessary: it fails in the same way without any$' out.txt || fail "a needless fault explained: $(cat out.txt)"
run shrink closing.lua --seed 2 --out closing-small.lua -q
grep -q '^faults left: 0 of 1, after' out.txt || fail "a needless fault is left: $(cat out.txt closing-small.lua)"

# Where the script needs a fault's result, leaving it out proves nothing, and that is said.
cat >dropped.lua <<'LUA'
return { name = "dropped", about = "An attacker drops what a reader asks for.", closing = "short", cluster = { readers = 1 },
  run = function(c)
    local a = c:attacker{ on_path = { "writer-1", "reader-1" } }
    a:drop{ from = "reader-1", to = "writer-1" }
    local path = c:flush{ bytes = "1KiB" }[1]
    c:sleep("5s")
    c:check(c:node("reader-1"):has(path), "it did not come")
  end }
LUA
run explain dropped.lua -q
grep -A1 'local a = c:attacker' out.txt | grep -q 'without it: the run is inconclusive, because the scenario cannot run to its end$' ||
    fail "an error of the script as a proof: $(cat out.txt)"
grep -A1 '^  a:drop' out.txt | grep -q 'without it: the run passes' || fail "the dropped messages: $(cat out.txt)"

# One run, two properties: each is explained and made small.
cat >both.lua <<'LUA'
return { name = "both", about = "A check fails, and a reader never gets a file.", closing = "short",
  shortcuts = true, cluster = { readers = 1, release = "arc" },
  run = function(c)
    c:check(#c:manifest() > 0, "nothing is there")
    c.net:refuse("writer-1")
    c:flush{ bytes = "1KiB" }
    c:sleep("20s")
    c.net:heal()
    c:sleep("5s")
  end }
LUA
run run both.lua --verbose
for property in scenario-check converges; do
    explain=$(sed -n "s/^  explain: replisim \(.* --property $property\)$/\1/p" out.txt)
    shrink=$(sed -n "s/^  shrink: replisim \(.* --property $property --out small.lua\)$/\1/p" out.txt)
    cp out.txt printed.txt
    # shellcheck disable=SC2086 # command lines
    run $explain -q
    grep -q "^$property at " out.txt || fail "another property than $property: $(cat out.txt)"
    grep -q "^next: replisim explain .* --property $property --out cause$" out.txt || fail "the next one forgets it: $(cat out.txt)"
    # shellcheck disable=SC2086
    run $shrink -q
    grep -q "^-- $property is violated at " small.lua || fail "another small one than of $property: $(cat small.lua)"
    cp printed.txt out.txt
done
run explain both.lua --property no-replay -q
expect 2 '^both.lua: fails with seed 1, but not by a violation of no-replay$' "a property that held"
run shrink both.lua --property no-reply
expect 2 'unknown property' "a property that is none"

# Lines that repeat a run are words for a shell, whatever the files' names.
mkdir "a b"
cp two.lua "a b/it's.lua"
# repeats FILE: runs the last such line in it.
repeats()
{
    line=$(sed -n 's/^\(-- \)\{0,1\}\(shrunk from\|reproduce\): replisim //p' "$1" | tail -n 1)
    code=0
    (eval "\"$program\" $line -q") >repeated.txt 2>&1 || code=$?
    [ $code -eq 1 ] && grep -q 'reader-2 came too late' repeated.txt || fail "\"$line\" repeats nothing: $(cat repeated.txt)"
}
run explain "a b/it's.lua" -q
repeats out.txt
run shrink "a b/it's.lua" --out "a b/small one.lua" -q
repeats out.txt
repeats "a b/small one.lua"
sed -i '/^-- reproduce/d' "a b/small one.lua"
repeats "a b/small one.lua"
cp two.lua ./-dash.lua
run run -q -- -dash.lua
grep -q '^reproduce: replisim run \./-dash\.lua --seed 1$' out.txt || fail "a dash: $(cat out.txt)"
repeats out.txt
run shrink --out=-small.lua -q -- -dash.lua
expect 0 '' "names that begin with a dash"
repeats out.txt

# The events are those of the run that is left, and of the nodes that faults struck, whatever their names in
# the file; a busy node leaves room for the one that fails.
cat >named.lua <<'LUA'
return { name = "named", about = "A pause through a variable.", closing = "short",
  cluster = { readers = 2 },
  run = function(c)
    local r = c:node("reader-2")
    for i = 1, 3 do c:node("reader-1"):pause("10ms") c:sleep("4s") end
    r:pause("20s")
    local path = c:flush{ files = 1, bytes = "1KiB" }[1]
    c:sleep("5s")
    c:check(r:has(path), "it came too late")
  end }
LUA
run explain named.lua -q
expect 0 '' "a node in a variable"
grep -q '^in a run with only this fault it fails at 5\.00[0-9] s: it came too late' out.txt ||
    fail "no failure of its own: $(cat out.txt)"
grep -Eq '^  [0-9.-]+ s reader-2 ' out.txt || fail "nothing of reader-2: $(cat out.txt)"
sed 's/"it came too late"/"reader-1 or another came too late"/' named.lua >told.lua
run explain told.lua -q
for node in reader-1 reader-2; do
    grep -Eq "^  [0-9.-]+ s $node " out.txt || fail "nothing of $node: $(cat out.txt)"
done

# Interrupted, it says what it knows, and that this is not all.
cat >slow.lua <<'LUA'
return { name = "slow", about = "Goes on for long when nothing goes wrong.", closing = "short",
  cluster = { readers = 2 },
  run = function(c)
    c:node("reader-1"):pause("20s")
    c:node("reader-2"):pause("20s")
    local path = c:flush{ files = 1, bytes = "1KiB" }[1]
    c:sleep("5s")
    local late = not c:node("reader-1"):has(path) and not c:node("reader-2"):has(path)
    c:check(not late, "both came too late")
    for i = 1, late and 0 or 90000 do c:flush{ files = 10, bytes = "1B" } c:sleep("1ms") end
  end }
LUA
for seconds in 1 2 4 8; do
    "$program" explain slow.lua -j 1 -q --json >out.txt 2>err.txt &
    search=$!
    sleep $seconds
    kill -INT $search
    code=0
    wait $search || code=$?
    expect 130 '' "an interrupted explanation"
    [ ! -s out.txt ] || break # else it had nothing to say yet
done
grep -q '"cut_short":true' out.txt || fail "no word of the interrupt: $(cat out.txt err.txt)"
if grep -q 'did not finish' out.txt; then
    fail "what was not tried is told: $(cat out.txt)"
fi

# A crash of the program is a failure like others: made small, explained, and there again when the small one runs.
cat >crash.lua <<'LUA'
return { name = "crash", about = "A pause among other trouble.", closing = "short",
  cluster = { readers = 2 },
  run = function(c)
    c:flush{ files = 3, bytes = "1KiB" }
    c:node("reader-1"):clock{ skew = "10s" }
    c.net:link("reader-1", "reader-2", { latency = "1ms..5ms" })
    c:sleep("2s")
    c:node("reader-2"):pause("1s")
    c:sleep("2s")
  end }
LUA
sound=$program
program=$3/tests/cli/replisim_planted
REPLISIM_PLANT=crash
export REPLISIM_PLANT
run shrink crash.lua --out crash-small.lua --json -q
expect 0 '' "a crash"
grep -q '"crash":true,"decisions":3,"kept":1,' out.txt || fail "no word of a crash: $(cat out.txt)"
grep -q 'Crashes the program' crash-small.lua || fail "it does not say what it shows: $(cat crash-small.lua)"
grep -q 'pause' crash-small.lua || fail "the pause is gone: $(cat crash-small.lua)"
if grep -Eq 'clock|link|flush' crash-small.lua; then
    fail "a crash is not small: $(cat crash-small.lua)"
fi
run run crash-small.lua
[ "$code" -ge 128 ] || fail "the small one does not crash: exit code $code"
run explain crash.lua -q
expect 0 '' "a crash explained"
grep -A1 ':pause' out.txt | grep -q 'without it: the run passes' || fail "the pause is not named: $(cat out.txt)"
grep -q '^what led to it' out.txt || fail "a crash has no story: $(cat out.txt)"
unset REPLISIM_PLANT
program=$sound

# The run ends before the procedure restarts the twin, so the twin is removed. A run that gets there must go on.
cat >unreached.lua <<'LUA'
return { name = "unreached", about = "Fails until a setting is undone.", closing = "short", cluster = { readers = 2 },
  run = function(c)
    c:add{ id = "reader-1", role = "reader" }
    c:at(1, function()
      c:node("reader-2"):restart{ config = { replication_catchup_enabled = false }, down = "1s" }
      c:sleep("20s")
      c:node("reader-1#2"):restart{}
      c:node("reader-2"):restart{ config = { replication_catchup_enabled = true } }
    end)
    c:sleep("10s")
    c:check(c:node("reader-2"):status().completed_at ~= 0, "reader-2 has not caught up")
  end }
LUA
run shrink unreached.lua --out unreached-small.lua
expect 0 '' "a procedure that does not end"
! grep -q 'c:add' unreached-small.lua || fail "the twin is left: $(cat unreached-small.lua)"
[ "$(grep -c pcall unreached-small.lua)" -eq 1 ] || fail "not exactly one step is guarded: $(cat unreached-small.lua)"
sed 's/c:check(/c:sleep("1m") &/' unreached-small.lua >reached.lua
run run reached.lua
expect 1 '' "a longer run ends with a verdict, and not with an error"

run shrink planted.lua --out none.lua
expect 2 'does not fail with seed 1' "a run that holds"
[ ! -e none.lua ] || fail "a file for a run that holds"
cat >unseen.lua <<'LUA'
return { name = "unseen", expect = { violates = "converges" }, run = function(c) end }
LUA
run shrink unseen.lua
expect 2 'did not occur' "an expectation that was not seen"
run shrink gone.lua
expect 2 'gone.lua' "no file"
run shrink planted.lua --set release=arc --json
expect 2 '--out' "--json without --out"

finish
