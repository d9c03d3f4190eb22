#!/bin/sh
# Compares our event queue with that of ns-3 or SimPy on the same work. Exits with 77 (skipped) if that one is not
# installed (Debian: g++ libns3-dev, python3-simpy3).
#
# usage: other_queues.sh BENCH_QUEUE ns-3 [PHOLD_NS3]
#        other_queues.sh BENCH_QUEUE SimPy
set -eu
ours=$1
name=$2
shift 2
if [ "$name" = SimPy ]; then
    for python in python3 /usr/bin/python3; do
        if "$python" -c 'import simpy' 2>/dev/null; then
            set -- "$python" "$(dirname "$0")/phold_simpy.py"
        fi
    done
fi
if [ $# -eq 0 ]; then
    echo "SKIPPED: $name is not installed"
    exit 77
fi

# Our runs are short, so they are repeated before and after the other queue's run.
our_rates()
{
    for _ in 1 2 3; do
        "$ours" "$pending" "$work"
    done
}

for pending in 1000 100000; do
    for work in plain time-outs; do
        before=$(our_rates)
        their_rate=$("$@" "$pending" "$work")
        after=$(our_rates)
        printf '%s\n' "$before" "$after" | awk -v theirs="$their_rate" -v name="$name" -v work="${work}_$pending" '
            { ours += $1 / 6 }
            END {
                printf "%s: queue %.2f M events/s, %s %.2f, ratio %.1f\n",
                    work, ours / 1e6, name, theirs / 1e6, ours / theirs
                print "metric", work, theirs / ours
            }'
    done
done
