#!/bin/sh
# For a model of Arc, `explain` says so, names the defect with Arc's source, and shows our own code only with --verbose.
# usage: test_explain_model.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

cat >case.lua <<'LUA'
return { name = "case", closing = "short", cluster = { readers = 1, release = "arc" },
  run = function(c)
    c.net:refuse("writer-1")
    c:flush{ bytes = "1KiB" }
    c:sleep("20s")
    c.net:heal()
    c:check(false, "no defect causes this")
  end }
LUA
echo 'return { name = "idle", closing = "short", cluster = { readers = 1, release = "arc" },
  run = function(c) c:flush() c:sleep("1s") end }' >idle.lua

explain()
{
    title="explain $*"
    run explain -q -j 1 "$@"
    expect 0 '' "$title"
}

explain case.lua --out cause
head -n 1 out.txt | grep -q 'model of Arc' || fail "$title: the first line: $(cat out.txt)"
sed '/<h2>Explanation/,$d' cause/index.html >header.html
for file in out.txt header.html; do
    has $file 'model of Arc.' 'pull-not-retried (fixed in' 'puller.go' 'issue 393'
done
for file in out.txt cause/index.html; do
    has $file 'gives up pulling the file'
    lacks $file 'may be wrong' protocol/ '.c]' '.c:'
done
explain case.lua --json
has out.txt '"model":true,"defects":[{"name":"pull-not-retried","source":"' 'issue 393' '"model_may_be_wrong":false'
lacks out.txt '.c]' '.c:'
explain case.lua --verbose
has out.txt 'code in protocol/' '[give_up puller_worker.c:'

# The defect is that of the selected violation.
explain case.lua --property scenario-check --out cause
has out.txt 'The model may be wrong'
has cause/index.html '<dd>The model may be wrong'
lacks out.txt pull-not-retried
explain case.lua --property scenario-check --json
has out.txt '"defects":[],"model_may_be_wrong":true'

explain idle.lua --at-most lag.max=1ms
has out.txt 'The limit is exceeded without any fault' 'the slowest copy took'
lacks out.txt 'may be wrong'

# A known cause that is not a defect casts no doubt on the model.
cat >causes.lua <<'LUA'
local cases = {}
function cases.full_disk(c)
  c:node("reader-1"):disk{ full = true }
  local path = c:flush{}[1]
  c:sleep("5s")
  c:check(c:node("reader-1"):has(path), "the reader has " .. path)
end
function cases.snapshot(c)
  c:node("reader-1"):stop{}
  c:flush{}
  c:truncate_log()
  c:node("reader-1"):start()
  c:sleep("5s")
end
function cases.failover(c)
  c:clients{ rate = 0.000001 }
  for _, outage in ipairs{ "2s", "1m" } do
    local primary = c:primary()
    primary:kill()
    c:sleep(outage)
    primary:start()
    c:sleep("20s")
  end
end
return { name = "causes", shortcuts = true, closing = "short", params = { case = "" },
  cluster = { writers = 3, readers = 1, release = "26.09.4" },
  run = function(c) cases[c.params.case](c) end }
LUA
explain causes.lua --set case=full_disk
has out.txt 'cause is a full disk' 'own disk (no space)' 'which it wrote itself'
lacks out.txt 'may be wrong'
explain causes.lua --set case=snapshot --property callback-order
has out.txt 'Arc is known to violate'
lacks out.txt 'may be wrong'

# An exceeded limit on outages has the time of the longest one.
set -- causes.lua --set case=failover --release 27.01.1 --at-most no_writer=10s
explain "$@" --config failover_enabled=false
has out.txt 'failover_enabled (ARC_CLUSTER_FAILOVER_ENABLED) is off' 'A warning names' '  at 22.000 s'
lacks out.txt 'may be wrong'
run run "$@" --quiet --json --config failover_enabled=true
lacks out.txt ARC_CLUSTER_FAILOVER_ENABLED

cat >cluster.lua <<'LUA'
return { name = "cluster", shortcuts = true, closing = "short", run = function(c)
  local first = c:controller{ role = "writer" }:pod(0)
  c.net:isolate(first, { for_ = "1m" })
  first:stop{ volume = "lost" }
  c:sleep("20s")
  c:check(false, "no defect causes this")
end }
LUA
manifests=$sources/tests/data/check/arc-reader-empty-dir.yaml
explain cluster.lua --manifests "$manifests" --property scenario-check
has out.txt 'founded a second cluster' 'no fault was necessary' 'may be wrong'
sed 's/c:check(.*/c:controller{ role = "writer" }:pod(0):flush{}/' cluster.lua >split.lua
explain split.lua --manifests "$manifests"
has out.txt 'founded a second cluster' 'A warning names'
lacks out.txt 'may be wrong'
sed 's/^\( *\)- {name: ARC_CLUSTER_ENABLED.*/&\n\1- {name: ARC_AUTH_BOOTSTRAP_TOKEN, value: short}/' "$manifests" >token.yaml
echo 'return { name = "token", shortcuts = true, closing = "short",
  run = function(c) c:controller{ role = "reader" }:patch{ release = "27.01.1" } end }' >token.lua
explain token.lua --manifests token.yaml
has out.txt ARC_AUTH_BOOTSTRAP_TOKEN 'A warning names'
lacks out.txt 'may be wrong'

explain idle.lua --at-most lag.max=1ms --release current
has out.txt 'code in protocol/' '.c]'
lacks out.txt 'model of Arc' defect

finish
