#!/bin/sh
# One sweep answers with its effect, and `visible` is what clients can see.
# usage: test_lag_answer.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

has() { grep -Eq -- "$2" "$1" || fail "$1 lacks $2"; }

# The README's picture is the one that the guide's command draws.
# shellcheck disable=SC2046 # a list of words
run $(sed -n 's/^\$ replisim \(sweep model-rollout .*--vary.*\)/\1/p' "$sources/docs/guides/lag.md")
has out.txt '^effect: .*=300 to 30, better: slowest visible write from 118 s'
has lag/index.html '^<h1>.*</span> 40 of 40 runs failed; writes never became visible .*; From [a-z_]*=300 to 30, better: slowest visible write from 118 s to [0-9.]+ s'
has lag/report.md '^!\[.*\]\(over-time.svg\)'
has lag/percentiles.svg '>99\.9<'
has lag/over-time.svg '>stop arc-writer-0'
has lag/over-time.svg 'never, in 40 runs'
texts() { grep -o '<text>.*</text>' "$1"; }
[ "$(texts lag/over-time.svg)" = "$(texts "$sources/docs/over-time.svg")" ] || fail "docs/over-time.svg is outdated"

run report lag/results.db --at-most lag.max=2m
expect 1 '' "a limit that one value meets"
head -n 3 out.txt | tr -s '\n ' ' ' >answer.txt
has answer.txt '^FAIL lag max: over the limit .*=300, at worst .*; met with [a-z_]*=30 '
has out.txt '^In time means within 10 s'

run report lag/results.db --json
expect 0 "" "the report as JSON"
means=$(sqlite3 lag/results.db 'SELECT avg(slowest_s) FROM outcome JOIN run ON run.id = outcome.run GROUP BY path ORDER BY 1 DESC')
jq -e --argjson means "$(echo "$means" | jq -s .)" '[.comparisons[].rows[] | select(.figure == "visible.max") | .before, .now] |
    length == 2 and ([., $means] | transpose | all(.[0] - .[1] | fabs < 0.001))' out.txt >/dev/null ||
    fail "the comparison does not have the means of the outcomes"

cat >pods.lua <<'END'
return {
  name = "pods", closing = "short", params = { readers = 2, probe = 0, broken = false },
  cluster = function(p) return { writers = 1, readers = p.readers } end,
  expect = { properties = "report" },
  run = function(c)
    local set = c:statefulset{ name = "db", role = "reader", volumeClaimTemplates = {}, start_delay = "10s",
      readinessProbe = not c.params.broken and { initialDelaySeconds = c.params.probe } or nil }
    local clients = c:clients{ rate = "60/min", queries = set }
    c:window("calm")
    c:sleep("15s")
    c:window("rollout")
    if c.params.broken then
      c:go(function()
        c:sleep("5s")
        clients:stop()
        c.net:isolate(c:node("reader-2"), { for_ = "60s" })
      end)
    end
    set:rollout{}
    c:sleep("70s")
  end,
}
END
while read -r wanted limit options; do
    # shellcheck disable=SC2086 # a list of words
    run run pods.lua --at-most "visible.max=$limit" $options
    expect "$wanted" "" "visible.max=$limit $options"
done <<'END'
0 2s
1 35s --set readers=1 --set probe=30
1 50s --set broken=true
END
run run pods.lua --at-most lag.max=8s
expect 1 "" "a limit on lag counts the pods that are down"

run sweep pods.lua --seeds 1..2 --vary readers=1,3 --vary probe=0,30 --db grid.db
run report grid.db
[ "$(wc -L <out.txt)" -le 120 ] || fail "the report of a grid is wider than 120 columns: $(cat out.txt)"
! grep -qw best out.txt || fail "a number of readers is called the best"
run report grid.db --window calm --json
jq -e '[.scenarios[] | .transfers[], (.nodes[] | .stalest, .down)] | length > 0 and all(. == null)' out.txt >/dev/null ||
    fail "a window shows figures of the whole run"

run sweep capacity --seeds 1 --set slow_link=50Mbit/s --vary rate=5/min,20/min --db slow.db
run report slow.db --markdown
has out.txt 'Simulated with .*\(50 Mbit/s\)'

cat >one.lua <<'END'
return { name = "one", closing = "short", params = { rate = "1/s" }, cluster = { writers = 1, readers = 2, voters = 1 },
  run = function(c)
    c:clients{ rate = c.params.rate }
    c:node("reader-1"):pause("20s")
    c:sleep("60s")
    c:window("after")
    c:sleep("20s")
  end }
END
run sweep one.lua --vary cluster.readers=2,8 --out kept
grep -q '^effect: .* no proven gain for clients: lag p99' out.txt || fail "healthy readers dilute a percentile: $(cat out.txt)"
echo notes >kept/report.md
run sweep one.lua --seeds 1 --set rate=bad --out kept
run sweep one.lua --seeds 1 --set rate=bad --out kept
run report kept/previous.db --window after --markdown --out kept
expect 0 'report.md was not written by replisim' "results outlast sweeps that end with errors"
[ "$(cat kept/report.md)" = notes ] || fail "the user's report.md is gone"
head -n 5 out.txt | grep -q 'only the window after' || fail "Markdown does not name the window: $(cat out.txt)"
finish
