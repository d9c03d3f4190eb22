#!/bin/sh
# Compares our event queue with those of ns-3 and SimPy on the same work. Prints medians of three rounds; has no limits.
# Exit code 77 (skipped) when neither is installed (Debian: g++ libns3-dev, python3-simpy3).
#
# usage: other_queues.sh BENCH_QUEUE [PHOLD_NS3]
set -eu
ours=$1
ns3=${2:-}
here=$(dirname "$0")

python=
for candidate in python3 /usr/bin/python3; do
    if "$candidate" -c 'import simpy' 2>/dev/null; then
        python=$candidate
    fi
done

# compare NAME COMMAND...
compare()
{
    name=$1
    shift
    for pending in 1000 100000; do
        for work in plain time-outs; do
            rounds=
            for _ in 1 2 3; do
                our_rate=$("$ours" "$pending" "$work")
                their_rate=$("$@" "$pending" "$work")
                rounds="$rounds$our_rate $their_rate
"
            done
            printf '%s' "$rounds" | awk '{ print $1 / $2, $1 / 1e6, $2 / 1e6 }' | sort -n | sed -n 2p | {
                read -r ratio our_rate their_rate
                printf '%7d pending, %-9s: queue %6.2f M events/s, %s %6.2f, ratio %.1f\n' \
                    "$pending" "$work" "$our_rate" "$name" "$their_rate" "$ratio"
            }
        done
    done
}

if [ -n "$ns3" ]; then
    compare ns-3 "$ns3"
else
    echo "ns-3 is not installed (Debian: g++ libns3-dev)"
fi
if [ -n "$python" ]; then
    compare SimPy "$python" "$here/phold_simpy.py"
else
    echo "SimPy is not installed (Debian: python3-simpy3)"
fi
[ -n "$ns3$python" ] || exit 77
