#!/bin/sh
# The final checks run without Kubernetes, which frees a pod that would never have become ready. A run that ends with an
# unready pod is therefore undecided, and the wait that it advises must decide whether the pod recovers.
# usage: test_unready_at_end.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

WARNING='Pod .* was not ready when the scenario ended'

# simulate FIELDS BODY: runs BODY with `set`, a StatefulSet of two readers that has these further fields.
simulate()
{
    cat >case.lua <<LUA
return { name = "case", closing = "short", cluster = { writers = 3, readers = 2, advertise = "name" },
  run = function(c)
    local set = c:statefulset{ name = "db", role = "reader", readinessProbe = { path = "/readyz" }, $1 }
    c:flush()
    c:sleep("5s")
    $2
  end }
LUA
    run run case.lua
}

# warns NAME FIELDS BODY CODE: BODY leaves a pod unready. If the scenario then waits, it exits with CODE.
warns()
{
    simulate "$2" "$3"
    expect 3 '' "$1"
    grep -q "^UNDECIDED" out.txt || fail "$1: $(cat out.txt)"
    grep -q "$WARNING" out.txt || fail "$1: no warning: $(cat out.txt)"
    simulate "$2" "$3 set:wait('3m')"
    expect "$4" '' "$1, with a wait"
    [ "$4" -ne 0 ] || ! grep -q "$WARNING" out.txt || fail "$1: a warning after the wait: $(cat out.txt)"
}

published='publishNotReadyAddresses = true'
delete='set:pod(1):delete_pod{ grace = 0 }'
warns "DNS does not list the pod" '' "$delete c:sleep('20s')" 1
warns "the pod cannot be scheduled" "$published, podAntiAffinity = true, machines = { 'a', 'b' }" \
    'set:patch{ replicas = 3 } c:sleep("20s")' 1
warns "the new image crashes" "$published" 'set:patch{ crash_after = "1ms" } c:sleep("1m")' 1
warns "a surge pod waits for its volume" "$published" \
    'set = c:deployment{ name = "single", nodes = { "writer-3" }, persistentVolumeClaim = { storage = "1Gi" } }
    set:rollout{ wait = false } c:sleep("20s")' 1
warns "the pod has only just been deleted" "$published" "$delete" 0
warns "the process has only just been killed" "$published" 'set:pod(1):kill()' 0

simulate "$published" "$delete"
run run case.lua --at-most unready=1
expect 0 '' "a limit allows the unready pod"

simulate "$published" 'set:patch{ replicas = 1 }'
expect 0 '' "a pod is scaled in"
! grep -q "$WARNING" out.txt || fail "a pod that is scaled in need not be ready: $(cat out.txt)"

# A drained reader is Pending at the end, unless the scenario waits for it. Its probe decides what clients see of it.
cat >pending.lua <<'END'
return { name = "pending", closing = "short", shortcuts = true,
  params = { returns = false, readers = 2, delay = 0, probe = "readinessProbe" },
  cluster = function(p)
    return { release = "26.09.4", writers = 1, readers = p.readers, config = { ["ingest.max_buffer_age_ms"] = 1000 } }
  end,
  run = function(c)
    local readers = c:statefulset{ name = "r", role = "reader", volumeClaimTemplates = { pinned = true },
      [c.params.probe] = { initialDelaySeconds = c.params.delay } }
    c:clients{ rate = "60/min", queries = readers }
    local machine = c:machine(readers:pod(0))
    c:check(machine:drain{})
    c:sleep("100s")
    if c.params.returns then
      machine:uncordon()
      readers:wait("20m")
    end
  end }
END

# outcome_has FILTER OPTION...: the outcome of pending.lua satisfies the jq filter.
outcome_has()
{
    filter=$1
    shift
    run run pending.lua --json "$@"
    jq -e ".outcome | $filter" out.txt >/dev/null || fail "$*: not $filter: $(jq -c .outcome out.txt)"
}

for returns in true false; do
    for probe in readinessProbe startupProbe; do
        outcome_has '.max_s < 2 and .never_visible == 0' --set returns=$returns --set probe=$probe
    done
    # The only reader returns the writes once its probe has passed, even if that is long after the cluster is idle.
    outcome_has '.max_s > 690 and .max_s < 750 and .never_visible == 0 and .no_reader_s > 699' \
        --set returns=$returns --set readers=1 --set delay=600
done

sed 's/shortcuts = true,/& expect = { judge = "clients", at_most = { ["visible.p90"] = "10s" } },/' pending.lua >limited.lua
run run limited.lua
expect 0 '' "a limit that the unready pod cannot affect"

run run pending.lua
grep -q 'incomplete answers 0 s so far' out.txt || fail "an outage that has not begun: $(cat out.txt)"
! grep -q 'at least 0 s' out.txt || fail "a lower bound of 0 s: $(cat out.txt)"

finish
