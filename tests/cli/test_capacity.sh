#!/bin/sh
# A run names overload and its limit, and nothing else as overload. A report over varied values draws the conclusions.
# usage: test_capacity.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

says()
{
    grep -Eq -- "$1" out.txt || fail "$2: no '$1' in: $(cut -c1-200 out.txt | head -n 12)"
}

omits()
{
    ! grep -Eq -- "$1" out.txt || fail "$2: $(grep -E -- "$1" out.txt)"
}

# Two files of 1 MiB a second need 16.8 Mbit/s for each reader. One more byte makes them cheap to hash.
cat >load.lua <<'LUA'
return { name = "load", closing = "short", params = { case = "", rate = "2/s", files = 60, link = "10Mbit/s" },
  cluster = { readers = 2 }, expect = { properties = "report" },
  run = function(c)
    local p, reader = c.params, c:node("reader-1")
    if p.case == "link" then c.net:link("all", reader, { bandwidth = p.link }) end
    if p.case == "shared" then
      c.net:link("writer-1", c:add{ role = "reader", id = "r`<b>" }, { shared_bandwidth = p.link })
    end
    if p.case == "throttled" then reader:disk{ slow = "600ms" } end
    if p.case == "small" then reader:resize("2MiB") end
    if p.case == "refused" then
      c:clients{ rate = "2/s" }
      c:at("10s", function() c:node("writer-1"):disk{ full = true } end)
      return c:sleep("30s")
    end
    if p.case == "stopped" then reader:stop() end
    if p.case == "restart" then c:at("18s", function() reader:restart{ down = "6s" } end) end
    if p.case == "isolated" then c:at("10s", function() c.net:isolate(reader) end) end
    if p.case == "retried" then
      c:at("20s", function() c:node("writer-1"):disk{ full = true } end)
      c:at("22s", function() c:node("writer-1"):disk{} end)
    end
    if p.case == "pause" then
      c:flush{ files = 20, bytes = 1 }
      c:sleep("5m")
    end
    if p.case == "ramp" then
      c.net:link("all", reader, { bandwidth = "20Mbit/s" })
      c:window("steady")
      c:flush{ files = 60, bytes = (1 << 20) + 1, rate = "2/s" }
      c:window("peak")
    end
    c:flush{ files = p.files, bytes = (1 << 20) + 1, rate = p.rate }
    c.net:heal()
    c:sleep("5s")
  end }
LUA

run run --verbose load.lua --set case=link --out link
expect 0 '' "overload does not change the verdict"
grep -A 1 '^  release' out.txt | grep -q '^  overloaded' || fail "overload does not follow the verdict: $(head -n 5 out.txt)"
# The link carries 60 %. Once files have waited for 10 s, the other reader sends a few.
says 'the cluster carried 6[0-7] % of 120 files/min' "10 of 16.8 Mbit/s"
says 'bottleneck +the link from writer-1 to reader-1 \(10 Mbit/s\)' "a slow link"
says 'More workers do not help' "a slow link"
grep -q 'the backlog grew' link/index.html || fail "the page does not name the overload"
# The means of usage.csv add up to the bytes of 60 files on two readers.
for measure in needed copied; do
    mib=$(awk -F, -v m=$measure '$1 == m { sum += ($5 - $4) * $6 } END { printf "%.0f", sum / 1048576 }' link/usage.csv)
    [ "$mib" -eq 120 ] || fail "usage.csv: $mib MiB were $measure"
done

run run --verbose load.lua --set case=link --set link=17.5Mbit/s
says 'busiest +the link from writer-1 to reader-1 .*, at 9[56] %' "just below the limit"
run run --verbose load.lua --set case=link --set link=16Mbit/s
says overloaded "just above the limit"
! grep -E '^  (overloaded  |limit {7}|advice {6}|simulated {3}| {12}) .{85}' out.txt || fail "a line about the load is too long"

# says_nothing_about_load PATTERN OPTION...: the result's first window matches, and no summary judges the load.
says_nothing_about_load()
{
    pattern=$1
    shift
    run run --verbose load.lua "$@" --out quiet
    omits '^  (load|overloaded|behind|limit|advice|simulated) ' "$*"
    grep -Eq "$pattern" quiet/result.json || fail "$*: no $pattern in $(grep -o '"load":.*' quiet/result.json)"
}
says_nothing_about_load '"backlog":"growing".*"cause":"fault"' --set case=isolated
says_nothing_about_load '"cause":"fault","slow_disk":"reader-1"' --set case=throttled
says_nothing_about_load '"backlog":"unsettled"' --set case=restart
says_nothing_about_load '"backlog":"steady".*"disturbed":true' --set case=retried
says_nothing_about_load '"backlog":"growing","node":null' --set case=refused --set files=1
says_nothing_about_load '"backlog":"unknown"' --set case=pause
run sweep load.lua --set case=isolated --seeds 1 --db fault.db
omits overloaded "a sweep with a partition"
run report fault.db
omits 'OVERLOADED|backlog' "the report of a partition"
run run --verbose load.lua --set case=stopped
says 'load +1(19|2[0-9]) files/min .*sustained' "a node that stopped before the load"
run run --verbose load.lua --set case=link --set rate=100/s
omits 'overloaded|sustained' "a burst"
run run --verbose load.lua --set case=ramp --set rate=4/s --set files=120
says overloaded "overload after the window steady"
says 'carried [5-7][0-9] % of 2[34][0-9] files/min .* at the end' "the rate of a ramp"
run run --verbose load.lua --set case=small --set files=3
says 'guarantees were not judged on reader-1' "a volume without room"
run run --verbose load.lua --set storage.hash=1MiB/s --set cluster.readers=1
says 'bottleneck +the hashing on writer-1' "slow hashing"
run run --verbose capacity --set file_size=1KiB --set rate=60/s --set storage.latency=30ms --set duration=25s --set readers=1 \
    --config replication_pull_workers=64
says "bottleneck +the (registrations of writer-1 in the leader's log|log of the leader writer-1)" "a slow log"

small="--set cluster.voters=1 --set readers=1 --set link=20Mbit/s --set file_size=1250kB"
# shellcheck disable=SC2086 # The variable holds several options.
run sweep capacity $small --set refill=10MB --seeds 1..2 --vary rate=1/s,1.6/s,3/s --db rates.db
says 'rate=3/s +2 of 2 seeds; the bottleneck is the (outgoing|incoming) link' "the summary of a sweep"
run report rates.db --out rates --verbose
[ "$(grep -c '<figure' rates/index.html)" -eq 4 ] || fail "not two plots of each delay: $(cat err.txt)"
says '^rate +1/s +1.6/s +3/s$' "a column for each value"
[ "$(grep -A 3 '^rate  ' out.txt | cut -d ' ' -f 1 | xargs)" = 'rate backlog capacity bottleneck' ] ||
    fail "the first rows: $(cat out.txt)"
says '^capacity( +2.3[89] MiB/s){3}$' "the capacity"
says '^MEASURED  The cluster sustains rate=1.6/s, but rate=3/s overloads it' "the highest rate"
says 'at about 1(19|20) files/min' "the estimate"
says '^hardware: Simulated with files of 1.19 MiB, .*links 20 Mbit/s' "the basis of the estimate"
says '^backlog +steady +steady +grows$' "the backlog"
says '^recovery .* s +never$' "no recovery under overload"
grep -q '</span> The cluster sustains rate=1.6/s, but rate=3/s overloads it' rates/index.html || fail "the title: $(grep '<h1>' rates/index.html)"
! grep -q 'class="verdict pass"' rates/index.html || fail "the page says PASS"
run report rates.db --json
# The reader loses 128 files. The link carries two a second, of which the load takes one, or 1.6.
python3 - <<'PYTHON' || fail "the times to recover"
import json
times = [row["recovery"]["seconds"][0] for row in json.load(open("out.txt"))["scenarios"]]
assert abs(times[0] / 128 - 1) < 0.05 and abs(times[1] / 320 - 1) < 0.05 and times[2] is None, times
PYTHON

run sweep load.lua --set case=shared --seeds 1 --vary rate=3/s,2/s --db over.db -q
run report over.db --markdown
# shellcheck disable=SC2016 # The backticks are Markdown.
says 'sustains none of the loads: even `rate=2/s` overloads it' "values in any order"
# shellcheck disable=SC2016
says '`` shared link from writer-1 to r`<b> ``' "a name in Markdown"
run sweep load.lua --set case=link --set link=1Gbit/s --seeds 1 --vary rate=1/s,2/s,50/s --db under.db -q
run report under.db --verbose
says 'sustains rate=2/s, the highest load that was judged' "no overload"
tr -s ' \n' ' ' <out.txt >joined.txt && mv joined.txt out.txt
says 'To confirm that, try values around rate=1[0-9][0-9]/s' "no overload"
says 'rate=50/s is not judged' "a short load"
run sweep load.lua --set case=link --seeds 1 --db plain.db -q
run report plain.db --out plain
says '^MEASURED  overloaded; visible p50 is ' "a report without --vary"
says '^  the backlog grows in 1 of 1 run; the bottleneck is the link from writer-1' "a report without --vary"
grep -q 'class="verdict [a-z]*">measured</span> overloaded' plain/index.html || fail "the verdict: $(grep '<h1>' plain/index.html)"

far="--set zones=2 --set readers=1 --set zone_latency=50ms --set file_size=64KiB --set rate=8/s --set duration=25s"
# shellcheck disable=SC2086
run sweep capacity $far --seeds 1..8 --vary replication_pull_workers=4,1,8 --db workers.db -q
run report workers.db
says '^  visible p99 is the same with replication_pull_workers=4,8, and higher with 1$' "enough workers"
says '^visible p90 +[0-9]+ ms +[0-9.]+ s \(worse in 8\) +[0-9]+ ms$' "too few workers"
# shellcheck disable=SC2086
run sweep capacity $far --seeds 1..2 --vary replication_pull_workers=1,4 --db few.db -q
run report few.db
says '^backlog +grows +steady$' "overload in every run"
says 'the backlog grows in 2 of 2 runs with replication_pull_workers=1' "overload in every run"
run sweep load.lua --set case=link --seeds 1..2 --vary link=50Mbit/s,100Mbit/s --db close.db -q
run report close.db
says '^MEASURED  From link=50Mbit/s to 100Mbit/s, unproven: visible p50 from [0-9]+ ms to [0-9]+ ms' "two seeds"
says 'too few seeds; try [0-9]+' "two seeds"
omits 'is the same with' "two seeds"
# shellcheck disable=SC2086
run run --verbose capacity $far --config replication_pull_workers=1
says 'advice +Raise replication_pull_workers' "too few workers"
cat > dropped.lua <<'EOF'
return { name = "dropped", closing = "short", cluster = { writers = 1, readers = 1 }, run = function(c)
  c:attacker{ on_path = "all" }:drop{ type = "FetchFile" }
  c:flush{ files = 30, every = "2s" }
end }
EOF
run run --verbose dropped.lua
omits '^  (overloaded|behind|advice) ' "workers that wait for dropped requests"

run run --verbose capacity --set file_size=100MiB --set link=100Mbit/s --set rate=3/min --set release=arc-26.09 \
    --config replication_fetch_timeout_ms=30000
says 'bottleneck +attempts that fail.*replication_fetch_timeout_ms' "fetches that time out"
omits advice "fetches that time out"

run run --verbose capacity --set rate=fast
expect 2 "rate: 'fast' is not a frequency" "a wrong parameter"
finish
