#!/bin/sh
# Tests what `run` and `sweep` do as real time passes: live examples, time-outs, progress lines and budgets.
# usage: test_real_time.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# cli.run runs the other examples of the help.
ln -s "$sources/scenarios" scenarios
"$program" run --help | sed -n '/^examples:/,/^$/s/^  replisim //p' | grep -e --live >examples.txt ||
    fail "run --help has no live example"
while read -r line; do
    eval "run $line" </dev/null
    expect 0 '' "the example: replisim $line"
done <examples.txt

# A time-out also ends the set-up of a large cluster on a slow network.
cat >large.lua <<'LUA'
return { name = "large", cluster = { writers = 1, readers = 150 }, network = { latency = "100ms..400ms" },
  run = function(c) c:sleep("1s") end }
LUA
run run large.lua --timeout 0.2
expect 3 'stopped by --timeout after 0.2 s of real time' "a time-out in set-up"

# Progress appears after two seconds on a terminal, and otherwise after ten.
cat >long.lua <<'LUA'
return { name = "long", about = "x", limit = "9000d",
  run = function(c) c:every("1m", function() print("a minute") end) c:sleep("8000d") end }
LUA
run_on_terminal run long.lua --timeout 4
expect 3 'running for [23] s: [0-9].* of virtual time, [0-9].* per second' "progress on a terminal"
grep -q 'a minute' err.txt || fail "the scenario prints nothing: $(cat err.txt)"
run_on_terminal run long.lua --timeout 3 --quiet
! grep -q 'running for' err.txt || fail "quiet progress: $(cat err.txt)"
"$program" sweep long.lua --seeds 1 --timeout 13 >sweep.txt 2>&1 &
run run long.lua --timeout 13
wait
for log in err.txt sweep.txt; do
    [ "$(grep -c 'running for 1. s: [1-9].* of virtual time' $log)" = 1 ] || fail "progress in $log: $(tail $log)"
done

# A time-out during the second run of --check-determinism is not a pass. The test sends the timer's 20 ticks itself, soon
# after the first run has printed its last line.
echo 'return { name = "twice", closing = "short", run = function(c)
  for _ = 1, 150 do for _ = 1, 1000000 do end c:sleep("1s") end
  print("ends")
end }' >twice.lua
: >err.txt
"$program" run twice.lua --check-determinism --timeout 10m >out.txt 2>>err.txt &
child=$!
until [ -s err.txt ]; do sleep 0.05; done
sleep 0.2
python3 -c 'import os, signal, sys, time
pid = int(sys.argv[1])
for _ in range(20):
    os.kill(pid, signal.SIGALRM)
    # Pending signals would merge, so wait until this one is delivered.
    while "ShdPnd:\t0000000000000000" not in open(f"/proc/{pid}/status").read():
        time.sleep(0.001)' "$child"
code=0
wait "$child" || code=$?
expect 3 'stopped by --timeout' "a time-out during the second run"
! grep -q '^PASS' out.txt || fail "a time-out during the second run: $(cat out.txt)"

title="scenarios that did not run"
mkdir many
cat >many/a.lua <<'END'
return { name = "first", closing = "short", run = function() end }
END
cat >many/b.lua <<'END'
return { name = "endless", run = function(c) while true do c:sleep("1h") end end, limit = "1000h" }
END
for index in $(seq 30); do sed "s/first/s$index/" many/a.lua >"many/s$index.lua"; done
run sweep many --seeds 1..3 --jobs 1 --budget 3s
fits 3 40
head -n 1 out.txt | grep -q '^INCOMPLETE .*31 of 32 scenarios not run' || fail "$title: $(cat out.txt)"
finish
