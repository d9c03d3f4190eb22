#!/bin/sh
# Shrinks a generated failure of each of ten planted defects. Each small scenario must stand alone, fail with the defect,
# and pass without it. Sizes and times are printed as metrics, which only the benchmark bench.shrink judges.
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
# A number of runs ends a long search at the same scenario on every host, which a budget of time would not.
tries_max=400

fail()
{
    echo "FAILED: $id: $*"
    failures=$((failures + 1))
}

# exit_code PROGRAM SCENARIO: prints the exit code of a run with $seed.
exit_code()
{
    code=0
    "$1" run "$2" --seed "$seed" -q >/dev/null 2>&1 || code=$?
    echo "$code"
}

passes()
{
    [ "$(exit_code "$1" "$2")" -eq 0 ]
}

# print_metrics NAME [UNIT]: prints the median and the maximum of the numbers in the file NAME.
print_metrics()
{
    LC_ALL=C sort -n "$scratch/$1" | LC_ALL=C awk -v name="$1" -v unit="${2:+ $2}" '
        { values[NR] = $1 }
        END {
            median = (values[int((NR + 1) / 2)] + values[int(NR / 2) + 1]) / 2
            printf "metric median_%s %g%s\n", name, median, unit
            printf "metric max_%s %g%s\n", name, values[NR], unit
        }'
}

# Sets $seed to the first one that fails only with the defect, and $failure_code to the exit code of that run.
find_seed()
{
    for seed in $(seq 1000); do
        failure_code=$(exit_code "$planted" "$generator")
        if [ "$failure_code" -ne 0 ] && passes "$sound" "$generator"; then return 0; fi
    done
    return 1
}

for id in "$@"; do
    planted=$(sh "$sources/tests/mutants/run.sh" --no-build --build "$id")
    find_seed || { fail "no seed finds the defect"; continue; }
    # The second line of `times` has the user and system time of the subshell's children, as in "0m1.5s 0m0.2s".
    ("$planted" shrink "$generator" --seed "$seed" --jobs 1 --tries "$tries_max" --timeout 1h -q \
        >"$scratch/small.lua" && times >"$scratch/times.txt") ||
        { fail "seed $seed does not shrink"; continue; }
    cpu_s=$(awk -F '[ms ]+' 'NR == 2 { printf "%.1f", 60 * ($1 + $3) + $2 + $4 }' "$scratch/times.txt")
    lines=$(grep -vc '^--' "$scratch/small.lua")
    echo "$id: seed $seed, $lines lines, $cpu_s s of CPU time"
    sed 's/^/    /' "$scratch/small.lua"
    echo "$lines" >>"$scratch/lines"
    echo "$cpu_s" >>"$scratch/cpu"
    ! grep -q 'helpers\[\|c:nemesis' "$scratch/small.lua" || fail "the generator's code is left"
    [ "$(exit_code "$planted" "$scratch/small.lua")" -eq "$failure_code" ] ||
        fail "the small scenario does not fail with the defect"
    passes "$sound" "$scratch/small.lua" || fail "the small scenario does not pass without the defect"
done
[ "$failures" -eq 0 ] || exit 1
print_metrics lines
print_metrics cpu s
