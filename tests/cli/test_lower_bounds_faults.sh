#!/bin/sh
# A delay is a lower bound if the final checks end a fault that can prolong it, and is exact otherwise.
# usage: test_lower_bounds_faults.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"
cp "$sources/tests/data/cut_refill.lua" cut.lua

# What the delays are if the scenario ends 1 s after the fault began. All other faults make them lower bounds.
exact="segment reuse_handles stop kill replace rotate restore_volume corrupt remove send replay clock_ahead
    disk.torn disk.lose_unsynced disk.lie_about_sync disk.no_timestamps link link_latency"
variants="link_latency link_loss link_stall link_timed clock_ahead clock_behind clock_drift clock_apart drop_stopped
    flood_stopped nemesis"

# judge ARGUMENT...: prints "bound" or "exact" if the refills and the lag agree, and both had to be followed.
judge()
{
    "$program" run cut.lua --json "$@" 2>err.txt | tee result.json | jq -r '
        [.lower_bounds | has("refill.max", "lag.max", "visible.max")] as $bounds
        | if .refill_seconds.after_story == 0 or .lag_seconds.after_story == 0 then "nothing open: \(.error)"
          elif $bounds | all then "bound" elif $bounds | any then "mixed: \($bounds)" else "exact" end'
}

count=0
for kind in $("$program" list faults | cut -d ' ' -f 1) $variants; do
    count=$((count + 1))
    found=$(judge --set kind="$kind" --set ended=true)
    [ "$found" = exact ] || fail "$kind, ended long ago: $found"

    wanted=bound
    for name in $exact; do
        [ "$name" != "$kind" ] || wanted=exact
    done
    found=$(judge --set kind="$kind")
    [ "$found" = "$wanted" ] || fail "$kind, at the end: $found, and not $wanted"
    [ "$wanted" = exact ] || continue
    # An exact time is the one that a longer scenario measures.
    "$program" run cut.lua --json --set kind="$kind" --set tail=1m 2>err.txt |
        jq -e --slurpfile cut result.json '.refill_seconds.max / $cut[0].refill_seconds.max | . > 0.95 and . < 1.05' \
            >/dev/null || fail "$kind: a longer scenario measures another time"
done
[ "$count" -ge 78 ] || fail "only $count faults were tried"

# Every view marks a refill that was cut short, and only such a one. Each row has the options, and the number of marks.
while read -r ended marks; do
    expect_marks() { [ "$(grep -Ec -- "$2" "$3")" -eq "$marks" ] || fail "ended=$ended, $1: $(grep -i refill "$3" | cut -c 1-200)"; }
    rm -rf run page
    run_without_plots run cut.lua --set kind=slow-drip --set ended="$ended" --verbose --out run
    expect_marks "run" 'refill .*p50 at least .*max at least' out.txt
    expect_marks "page of the run" 'the slowest refill took at least' run/index.html
    run sweep cut.lua --set kind=slow-drip --set ended="$ended" --seeds 1..2 --verbose --db "$ended.db"
    grep -A 1 '^  refill' out.txt >refill.txt
    expect_marks "sweep" 'p99 at least .*max at least' refill.txt
    run_without_plots report "$ended.db" --out page --verbose
    tr -s ' \n' ' ' <out.txt >joined.txt
    expect_marks "report" 'The slowest refill took at least' joined.txt
    expect_marks "the refill p99 of a report" '^cut-refill .* at least [0-9.]+ s +[0-9]+$' out.txt
    expect_marks "page of the report" 'The slowest refill took at least' page/index.html
    expect_marks "report.md" 'The slowest refill took at least' page/report.md
    run report "$ended.db" --json
    jq -c '.scenarios[0].lower_bounds' out.txt >bounds.txt
    expect_marks "report --json" '"refill.p99","refill.max"' bounds.txt
done <<'END'
false 1
true 0
END

# Recovery is not followed through the final checks.
run run cut.lua --set kind=slow-drip --set tail=5s --json
jq -e '.recovery | .seconds == null and (.at_least_s - 5 | fabs) < 0.5' out.txt >/dev/null ||
    fail "an open recovery: $(jq -c .recovery out.txt)"
run run cut.lua --set kind=segment --set tail=1m --json
jq -e '.recovery | .seconds > 5 and (has("at_least_s") | not)' out.txt >/dev/null ||
    fail "a complete recovery: $(jq -c .recovery out.txt)"
finish
