#!/bin/sh
# Checks `shared_bandwidth` and `network.zone_bandwidth`.
# usage: test_bandwidth.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
scenario=$sources/tests/sim/stories/bandwidth.lua

run run "$scenario"
cases=$(sed -n 's/^\[.*\] //p' err.txt)
[ "$(echo "$cases" | wc -l)" -ge 15 ] || fail "the cases are not listed: $(cat err.txt)"
for case in $cases; do
    for setting in 1000000:coarse 20000000:coarse 20000000:fine; do
        run run "$scenario" --set case="$case" --set unit="${setting%:*}" --set storage.pieces="${setting#*:}"
        [ "$code" -eq 0 ] || fail "$case, $setting: $(cat out.txt err.txt)"
    done
done

# Three readers need 629 Mbit/s for a file of 25 MiB a second.
cat >fit.lua <<'LUA'
return { name = "fit", params = { link = "" }, closing = "short", expect = { at_most = { ["lag.p99"] = "2s" } },
  run = function(c)
    c.net:link(c:writers(), c:readers(), { shared_bandwidth = c.params.link })
    c:flush{ files = 100, bytes = "25MiB", rate = "60/min" }
    c:settle()
  end }
LUA
run run fit.lua --set link=700Mbit/s
expect 0 '' "readers that fit"
run run fit.lua --set link=500Mbit/s
expect 1 '' "readers that do not fit"

run run "$scenario" --set case=one_zone --set network.zone_bandwidth.b=100MB/s
expect 1 '' "--set changes the bandwidth of a zone"
run run "$scenario" --set case=one_zone --set network.zone_bandwidth.d=1MB/s
expect 2 'network.zone_bandwidth.d: cluster.zones puts no node into this zone' "an unknown zone"
run run "$scenario" --set case=one_zone --set network.zone_bandwidth.b=0
expect 2 "network.zone_bandwidth.b: '0' is not a rate" "a rate of zero"
run run "$scenario" --set network.zone_bandwidth=1MB/s
expect 2 'network.zone_bandwidth: cluster.zones puts no node into a zone' "a cluster without zones"
finish
