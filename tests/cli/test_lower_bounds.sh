#!/bin/sh
# A run that ends during a wait or an outage never meets a limit that the whole outage exceeds.
# usage: test_lower_bounds.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

cat >cut.lua <<'END'
return {
  name = "cut", closing = "short", shortcuts = true, expect = { properties = "report" },
  params = { kind = "", tail = "15s..60s" },
  cluster = function(p) return { writers = 1, readers = 1, voters = 1, release = p.kind == "rescan" and "arc-26.09" or "current" } end,
  run = function(c)
    local kind, reader, writer = c.params.kind, c:node("reader-1"), c:node("writer-1")
    local set = c:statefulset{ name = "db", role = "reader", volumeClaimTemplates = {}, start_delay = "200s" }
    c:clients{ rate = "6/min", queries = set }
    c:sleep("1s")
    if kind == "rescan" or kind == "disk" then reader:disk{ write_error = 1, for_ = kind == "disk" and "200s" or "12s" } end
    if kind == "link" then c.net:link(writer, reader, { bandwidth = "4KiB/s" }) end
    if kind == "rollout" then c:go(function() set:rollout{} end) end
    if kind == "pause" then writer:pause("200s") else c:flush{ bytes = "1MiB" } end
    c:sleep(c.params.tail)
  end,
}
END

# The seed chooses where each run is cut.
while read -r kind metrics; do
    for metric in $metrics; do
        run run cut.lua --set kind="$kind" --set tail=310s --at-most "$metric=150s" --quiet
        expect 1 "" "$kind: $metric of the whole outage"
        run sweep cut.lua --set kind="$kind" --seeds 1..4 --at-most "$metric=150s" --json --db "$kind-$metric.db"
        jq -se 'map(select(.seed)) | length == 4 and all(.verdict == "fail" or any(.warnings[]; test("undecided")))' \
            out.txt >/dev/null || fail "$kind: a cut run meets its limit on $metric"
        run report "$kind-$metric.db" --at-most "$metric=150s"
        grep -Eq '^(FAIL  .*: over the limit of 2 min 30 s|UNDECIDED  the limit on .* is undecided, because)' out.txt ||
            fail "$kind, $metric: $(cat out.txt err.txt)"
        [ "$(grep -c ': over the limit' out.txt)" -le 1 ] || fail "a limit of both commands is listed twice: $(cat out.txt)"
    done
done <<'END'
rescan incomplete visible.max lag.max stale.max behind
disk incomplete visible.max lag.p99 stale.max
link incomplete lag.max
rollout no_reader visible.max
pause no_writer no_leader
END

# Without a fault at the end, the outage is followed and exact.
outage() { "$program" run cut.lua --set kind=rescan --set tail="$1" --json | jq -c '.service.incomplete | [(.seconds | round), .lower_bound]'; }
[ "$(outage 20s)" = "$(outage 310s)" ] || fail "a followed outage is $(outage 20s), and not $(outage 310s)"
run report rescan-incomplete.db --at-most incomplete=10m --at-most stale.max=10m
expect 1 '' "runs that exceeded their own limit"
grep -q '^  all limits that were given to report are met' out.txt || fail "limits above the whole outage: $(cat out.txt)"
run report disk-lag.p99.db
grep -Eq '^lag p99 +at least .* at least ' out.txt || fail "the median run of a limit: $(cat out.txt)"

run_without_plots report disk-incomplete.db --against disk-incomplete.db --gate incomplete=5% --at-most incomplete=10m --out page
expect 3 '' "two lower bounds"
grep -Eq '^incomplete answers +at least .* at least .* same$' out.txt || fail "two lower bounds: $(cat out.txt)"
grep -q 'verdict open">undecided' page/index.html || fail "the page of an undecided limit"

# Older sweeps have no lower bounds.
cp rescan-incomplete.db old.db
sqlite3 old.db "UPDATE document SET result = json_remove(result, '\$.measured', '\$.lower_bounds', '\$.course',
    '\$.visible_parts[0].slot_s'); PRAGMA user_version = 3"
run report old.db --at-most incomplete=10m
grep -q 'the limit on incomplete answers is undecided' out.txt || fail "an open outage of an older sweep: $(cat out.txt)"
run report rescan-incomplete.db --against old.db --out page
expect 0 '' "a baseline without lower bounds"
if grep -q '<svg' page/index.html; then
    grep -m 1 '<svg' page/index.html | grep -q 'by percentile' || fail "the first chart lacks the curve of the baseline"
fi

run run cut.lua --set kind=link --set tail=1s --at-most incomplete=0s
grep -q undecided out.txt || fail "a fault that the final checks end within the tolerance: $(cat out.txt err.txt)"
run sweep cut.lua --set kind=disk --seeds 1..2 --db open.db
[ "$(grep -Ec ' p(50|90) +at least ' out.txt)" -eq 2 ] || fail "percentiles of a sweep: $(cat out.txt)"
run sweep cut.lua --seeds 1..2 --db exact.db
run report open.db --against exact.db --gate visible.max=5%
grep -q 'ry [0-9]* seeds' out.txt || fail "more seeds can confirm a rise to a lower bound: $(cat out.txt)"

cat >stuck.lua <<'END'
return {
  name = "stuck", params = { stuck = "19.9s" }, cluster = { writers = 1, readers = 2 },
  run = function(c)
    c:node("reader-1"):disk{ stuck = c.params.stuck }
    c:flush{ files = 5, bytes = "4KiB" }
    c:sleep("20s")
  end,
}
END
run sweep stuck.lua --seeds 1..12 --db brief.db
run sweep stuck.lua --seeds 1..12 --set stuck=1h --db endless.db
run report endless.db --against brief.db --gate all
expect 3 '' "a gate on waits that only the new runs leave open"
tr -d '\n' <out.txt | grep -q '^UNDECIDED .* to at least 20 s.*let the scenario wait' || fail "newly open waits: $(cat out.txt)"
! grep -q 'more seeds' out.txt || fail "more seeds cannot decide open waits: $(cat out.txt)"
run report endless.db --against brief.db --gate behind=5% --accept stuck/behind
expect 0 '' "accepted open waits"
run report brief.db --against endless.db --gate all
expect 0 '' "waits that only the baseline leaves open"
finish
