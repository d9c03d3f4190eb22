#!/bin/sh
# The windows and waits of `replisim lag` follow from the manifests.
# usage: test_lag_times.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

sed 's/replicas: 3/replicas: 1/; s/,arc-writer-1[^"]*//' arc.yaml >one.yaml
SMALL='--data 20MiB --writes 1/s --ingest 1GB/day'

# holds FILTER COMMAND...: the filter of jq is true for the command's JSON.
holds()
{
    filter=$1
    shift
    run "$@" --json
    jq -e "$filter" out.txt >/dev/null || fail "$*: not $filter: $(head -c 300 out.txt) $(cat err.txt)"
}

# ---- The steady delay is that of a cluster without a rollout ----
# The slowest write waits for the buffer age, and the median one for about half of it.
ages='[.scenarios[].windows[0].outcome | (.max_s.worst / 10 | floor) * 10, .p50_s.worst / .max_s.worst < 0.7]'
sed 's/"5000"/"120000"/' arc.yaml >long.yaml
# shellcheck disable=SC2086 # a list of words
{
    holds "$ages == [120, true]" lag long.yaml $SMALL --seeds 1
    holds "$ages == [700, true]" lag one.yaml $SMALL --seeds 1 --config ingest.max_buffer_age_ms=700000 \
        --config ingest.max_buffer_size=100000000
    holds "$ages == [30, true, 90, true]" lag one.yaml $SMALL --seeds 1 --vary ingest.max_buffer_age_ms=30000,90000
    # A full queue drops files until the next rescan, but a restarted pod would fetch them sooner.
    holds '.scenarios[0].windows[0].outcome.max_s.worst > 150' lag one.yaml $SMALL --seeds 1 --measurements 8 \
        --config replication_queue_size=4 --config replication_pull_workers=1 \
        --config replication_reconciliation_interval_seconds=200
}

# ---- The timeout allows for replicas, minReadySeconds and probes ----
sed 's/^  replicas: 2/  replicas: 4\n  minReadySeconds: 200/' one.yaml >min-ready.yaml
sed 's/^  replicas: 2/  replicas: 3/; s/periodSeconds: 5/&\n            initialDelaySeconds: 250/' one.yaml >probe.yaml
for manifests in min-ready.yaml probe.yaml; do
    for name in lag rollout; do
        # shellcheck disable=SC2086 # a list of words
        holds '.virtual_seconds > 750 and all(.violations[]; .property != "liveness")' \
            run "model-k8s-$name" --manifests $manifests $SMALL --measure-only
    done
done

# ---- Clients write until the refill opens the query gate, or the timeout has passed ----
refill='run model-k8s-lag --manifests one.yaml --data 1GiB --network 100Mbit/s --writes 1/s --ingest 1GB/day --measure-only'
# shellcheck disable=SC2086 # a list of words
{
    holds '.outcome | .no_reader_s > 120 and .acknowledged > .no_reader_s + 40 and .lower_bounds == []' $refill
    holds '.outcome | .no_reader_s > 120 and .acknowledged < 160' $refill --set timeout=60s
}
finish
