#!/bin/sh
# A signal interrupts a sweep, whichever of its processes it reaches first, and --resume repeats the interrupted run.
# usage: test_signals.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

echo 'return { name = "long", closing = "short", params = { seconds = 1000000 }, cluster = { writers = 3 },
  run = function(c) c:flush{} for _ = 1, c.params.seconds do c:sleep("1s") end end }' >long.lua

for signal in TERM INT HUP; do
    env --default-signal "$program" sweep long.lua --seeds 1 --db $signal.db >out.txt 2>err.txt &
    sweep=$!
    until worker=$(pgrep -P $sweep); do kill -0 $sweep && sleep 0.02; done
    # The pauses only make a wrong order more likely to show. Until it has started, a worker has its parent's handlers.
    until grep -q 1000 "/proc/$worker/oom_score_adj"; do sleep 0.02; done
    sleep 0.1
    kill -s $signal "$worker"
    sleep 0.1
    kill -s $signal $sweep || true
    code=0
    wait $sweep || code=$?
    expect 130 '' "SIG$signal"
    [ ! -e "/proc/$worker" ] || fail "SIG$signal: the worker is still running"
    run sweep long.lua --seeds 1 --db $signal.db --set seconds=1 --resume --force --json
    expect 0 '' "--resume after SIG$signal"
    grep -q '"ran":1,' out.txt || fail "SIG$signal: the run is not repeated: $(cat out.txt)"
done

# A signal that arrives during the plots leaves neither an incomplete report nor the earlier one.
run sweep long.lua --seeds 1 --set seconds=1 --out report
mkdir bin
# shellcheck disable=SC2016 # for the mock
printf '#!/bin/sh\n[ -e "$0.done" ] || kill $PPID\n: >"$0.done"\nkill $$\n' >bin/gnuplot
chmod +x bin/gnuplot
PATH=$scratch/bin:$PATH
run sweep long.lua --seeds 1 --set seconds=1 --out report
expect 130 'interrupted after the last run' "a signal during the plots"
[ "$(LC_ALL=C ls -Am report)" = '.replisim-files, previous.db, results.db' ] || fail "an interrupted report leaves: $(ls -A report)"
finish
