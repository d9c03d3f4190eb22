#!/bin/sh
# A model of Arc has the settings of its image, however it is selected.
# usage: test_image_settings.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# probe FILE OPTION...: runs the cluster of a scenario with steps that print how its nodes behave.
probe()
{
    { echo 'local scenario = (function()' && cat "$1" && cat; } >probe.lua <<'END'
end)()
local function flush_time_ms(c, rows)
  local clients = c:clients{ rate = 1, rows = rows }
  clients:stop()
  local began, file_count = c:now(), clients:status().files
  clients:write()
  while clients:status().files == file_count do c:sleep("10ms") end
  return math.floor(10 * (c:now() - began) + 0.2) * 100
end
scenario.expect, scenario.closing = { properties = "report" }, "short"
scenario.run = function(c)
  local times = {}
  for index, rows in ipairs { 49999, 50000, 4999999, 5000000 } do times[index] = flush_time_ms(c, rows) end
  local first = c:primary()
  c.net:isolate(first)
  c:sleep("50s")
  local is_replaced = c:primary() ~= nil and c:primary() ~= first
  print(("seen %s %s"):format(table.concat(times, " "), is_replaced and "replaced" or "kept"))
  c.net:heal()
end
return scenario
END
    shift
    run run probe.lua --measure-only "$@"
    grep -q "seen $expected\$" err.txt || fail "$version, $way: not $expected: $(cat err.txt)"
}

# use_manifests SED: writes arc.yaml, which sets neither the buffer nor failover before this edit.
use_manifests()
{
    grep -vE 'MAX_BUFFER_AGE|FAILOVER_ENABLED' "$sources/tests/data/check/arc-no-query-gate.yaml" |
        sed -e "s/arc:26.09.4/arc:$version/" -e "$1" >arc.yaml
}

probe_manifests()
{
    way=--manifests
    echo 'return { name = "s" }' >bare.lua
    probe bare.lua --manifests arc.yaml

    way=import-k8s
    "$program" import-k8s arc.yaml >imported.lua 2>err.txt || fail "$version, $way: $(cat err.txt)"
    probe imported.lua

    way=check
    rm -rf out
    run_without_plots check arc.yaml --only pod-crash --data 1MiB --ingest 1/min --seeds 1 --no-fixes --out out
    probe out/pod-crash.lua
}

for version in 26.05.1 26.06.1 26.06.2 26.06.3 26.09.1 26.09.2 26.09.3 26.09.4 27.01.1; do
    case $version in
    26.0[56].* | 26.09.1) expected='100 100 100 0 replaced' ;; # These models ignore failover_enabled.
    *) expected='100 100 100 0 kept' ;;
    esac
    way=--release
    echo 'return { name = "s", cluster = { writers = 3, readers = 2 } }' >plain.lua
    probe plain.lua --release $version

    way=scenario
    sed "s/writers/release = '$version', &/" plain.lua >named.lua
    probe named.lua

    use_manifests ''
    probe_manifests
done

# The pods' own settings override the image's.
version=26.09.4 expected='200 200 200 0 replaced'
use_manifests 's/^\(.*\)ARC_CLUSTER_ENABLED.*/&\n\1ARC_CLUSTER_FAILOVER_ENABLED, value: "true"}\n\1ARC_INGEST_MAX_BUFFER_AGE_MS, value: "200"}/'
probe_manifests

# In another directory, Arc does not find the arc.toml of its image.
expected='5000 0 0 0 kept'
use_manifests 's,^\( *\)image: .*,&\n\1workingDir: /app/data,'
probe_manifests

# Without failover, no other writer of 26.09 passes /ready/write.
cat >ready.lua <<'END'
return { name = "ready", closing = "short", expect = { properties = "report" },
  cluster = { release = "26.09.4", writers = 3, readers = 0 },
  run = function(c)
    local writers = c:statefulset{ name = "w", role = "writer", volumeClaimTemplates = {},
      publishNotReadyAddresses = true, readinessProbe = { path = "/ready/write" } }
    c:sleep("1m")
    c:machine(c:primary()):power_off{ for_ = "3m" }
    c:sleep("2m")
    print("ready " .. writers:status().readyReplicas)
  end }
END
for row in false:0 true:1; do
    run run ready.lua --measure-only --config "failover_enabled=${row%:*}"
    grep -q "ready ${row#*:}\$" err.txt || fail "/ready/write with failover_enabled=$row: $(cat err.txt)"
done
finish
