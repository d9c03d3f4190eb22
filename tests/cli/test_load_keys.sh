#!/bin/sh
# `report` takes a key for a load only if it changes what clients offer, and estimates no capacity below a sustained load.
# usage: test_load_keys.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

cat >load.lua <<'LUA'
return { name = "load", closing = "short", params = { rate = "1/s", bytes = "1KiB", parts = 1 },
  cluster = { writers = 1, readers = 1, release = "arc-26.09" },
  run = function(c)
    c:clients{ rate = c.params.rate, bytes = c.params.bytes, measurements = c.params.parts }
    c:sleep("60s")
  end }
LUA

# holds CONDITION OPTION...: the jq expression must be true of the report of a sweep.
holds()
{
    condition=$1
    shift
    rm -f runs.db
    run sweep load.lua --seeds 1..1 --jobs 1 --measure-only --db runs.db -q "$@"
    expect 0 '' "$*"
    run report runs.db --json
    jq -e "$condition" out.txt >/dev/null || fail "$*: $(jq -c '[.studies, [.scenarios[].load]]' out.txt)"
}

age=ingest.max_buffer_age_ms
is_setting='.studies[0].capacities == [] and .comparisons != []'
holds "$is_setting" --vary $age=500,20000
holds "$is_setting" --vary $age=500,40000 --set cluster.writers=3
holds "$is_setting" --vary ingest.max_buffer_size=1000,2000 --config $age=20000
holds "$is_setting" --vary cluster.writers=1,3 --config $age=2000 --set rate=4/s
is_load='.studies[0].capacities != [] and .studies[0].choices == []'
holds "$is_load" --vary rate=2/s,4/s --config $age=2000
holds "$is_load" --vary bytes=1KiB,2KiB --config $age=2000
holds "$is_load" --vary parts=1,2 --config $age=2000
holds '[.studies[0].capacities[].sustained] == ["4/s", "4/s"]' --vary $age=1000,2000 --vary rate=2/s,4/s

# Each sweep has a sustained value. The capacity at each value must be absent, or at least that load.
# shellcheck disable=SC2016 # The variable is one of jq.
is_bounded='[.scenarios[].load] | ([.[] | select(.backlog == "sustained").bytes_per_s] | max) as $sustained
    | $sustained and any(.backlog == "overloaded")
      and all(.capacity == null or .capacity * .bytes_per_s >= 0.999 * $sustained)'
files="--config $age=100 --set storage.cache=1GiB"
# shellcheck disable=SC2086 # The variable holds several options.
{
    holds "$is_bounded" $files --set storage.write=150KiB/s --vary bytes=140KiB,200KiB
    holds "$is_bounded" $files --set storage.hash=15MiB/s --set cluster.readers=2 --vary bytes=6MiB,14MiB
    holds "$is_bounded" --set storage.iops=30 --set cluster.readers=2 --release current --vary rate=4/s,5/s
    holds "$is_bounded" $files --set network.bandwidth=1MiB/s --config replication_fetch_timeout_ms=5000 \
        --set cluster.readers=2 --vary bytes=450KiB,750KiB
    holds "$is_bounded and .[1].capacity" $files --set network.bandwidth=1Mbit/s --set bytes=4KiB \
        --set cluster.readers=2 --release current --vary rate=12/s,40/s
    holds '.scenarios[0].load.capacity == null' $files --set storage.write=150KiB/s --set bytes=200KiB
    holds '.scenarios[0].load.capacity | . > 0.47 and . < 0.53' $files --set network.bandwidth=1MiB/s --set bytes=2MiB
}
finish
