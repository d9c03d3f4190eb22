#!/bin/sh
# Runs sweep-job.yaml in the cluster that kubectl is set up for, joins its shards, and prints the summary.
#
# usage: sh docs/ci/kubernetes.sh [NAME]
#   NAME   of the jobs, and of the folder with the results; default: replisim-DATE-TIME
#   SEEDS  default: 1..8000
# Exit codes: those of `replisim sweep`; 3 also when a job could not run or the cluster does not answer.
set -eu

name=${1:-replisim-$(date +%Y%m%d-%H%M%S)}
seeds=${SEEDS:-1..8000}
folder=$(dirname "$0")

start()
{
    sed -e "s|replisim-sweep|$name|" -e "s|1\.\.8000|$seeds|" "$folder/$1" | kubectl apply -f - >&2 || exit 3
}

# ended JOB: waits for the job to end, and prints Complete or Failed. `kubectl wait` can wait for only one of the two.
ended()
{
    misses=0
    while [ "$misses" -lt 30 ]; do
        if conditions=$(kubectl get job "$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}'); then
            misses=0
            for condition in $conditions; do
                case $condition in Complete | Failed) echo "$condition" && return ;; esac
            done
        else
            misses=$((misses + 1))
        fi
        sleep "${POLL_SECONDS:-10}"
    done
    return 3
}

start sweep-job.yaml
shards=$(ended "$name")
[ "$shards" = Complete ] || echo "kubernetes.sh: not all shards could run; see kubectl describe job $name" >&2
start sweep-merge.yaml
ended "$name-merge" >/dev/null

# Use the newest pod. An evicted one may still be listed.
pod=$(kubectl get pods -l "job-name=$name-merge" --sort-by=.metadata.creationTimestamp \
    -o 'jsonpath={.items[-1:].metadata.name}') && kubectl logs "$pod" || exit 3
code=$(kubectl get pod "$pod" -o 'jsonpath={.status.containerStatuses[0].state.terminated.exitCode}')
[ "$shards" = Complete ] || [ "$code" != 0 ] || code=3
exit "${code:-3}"
