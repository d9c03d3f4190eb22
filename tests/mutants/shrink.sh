#!/bin/sh
# Shrinks a generated failure of each of ten planted defects, and prints its seed, lines and CPU seconds. Each small
# scenario must stand alone, pass without the defect, have at most 30 lines of code, and take at most 120 s of CPU
# time to find. The budget only ends a search that has missed this limit.
# usage: shrink.sh SOURCES [ID...]
set -eu
sources=$1
shift
[ $# -gt 0 ] || set -- hmac-replay-accepted puller-delete-during-pull handover-skipped fsm-restore-no-enqueue \
    resume-tail-only-hash stat-error-removes-file merge-in-force-early raft-ack-before-durable gate-without-barrier \
    recovery-skipped
sound=$sources/build/check/sim/cli/replisim
generator=$sources/scenarios/nemesis/everything.lua
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
failures=0

fail()
{
    echo "FAILED: $id: $*"
    failures=$((failures + 1))
}

passes()
{
    "$1" run "$2" --seed "$seed" -q >/dev/null 2>&1
}

# Sets $seed to the first one that fails only with the defect.
find_seed()
{
    for seed in $(seq 1000); do
        if ! passes "$planted" "$generator" && passes "$sound" "$generator"; then return 0; fi
    done
    return 1
}

for id in "$@"; do
    planted=$(sh "$sources/tests/mutants/run.sh" --no-build --build "$id")
    find_seed || { fail "no seed finds the defect"; continue; }
    # The second line of `times` has the user and system time of the subshell's children, as in "0m1.5s 0m0.2s".
    ("$planted" shrink "$generator" --seed "$seed" --jobs 1 --budget 6m -q >"$scratch/small.lua" &&
        times >"$scratch/times.txt") ||
        { fail "seed $seed does not shrink"; continue; }
    cpu_s=$(awk -F '[ms ]+' 'NR == 2 { printf "%.1f", 60 * ($1 + $3) + $2 + $4 }' "$scratch/times.txt")
    lines=$(grep -vc '^--' "$scratch/small.lua")
    echo "$id: seed $seed, $lines lines, $cpu_s s of CPU time"
    sed 's/^/    /' "$scratch/small.lua"
    [ "$lines" -le 30 ] || fail "more than 30 lines"
    [ "${cpu_s%.*}" -lt 120 ] || fail "more than 120 s of CPU time"
    ! grep -q 'helpers\[\|c:nemesis' "$scratch/small.lua" || fail "the generator's code is left"
    passes "$sound" "$scratch/small.lua" || fail "the small scenario does not pass without the defect"
done
[ "$failures" -eq 0 ]
