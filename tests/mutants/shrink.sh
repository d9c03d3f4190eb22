#!/bin/sh
# Shrinks a generated failure of each of ten planted bugs. Each small scenario must stand alone,
# fail with the bug, and pass without it. Sizes and times are printed as metrics.
#
# usage: shrink.sh SOURCES [ID...]       shrinks the first failing seed of each bug
#        shrink.sh SOURCES --recorded    shrinks the failures that bench.shrink was recorded with
#
# The cost of shrinking differs a hundredfold between failures, and a better generator or checker
# changes which seed fails first. The benchmark therefore fixes its seeds and their kinds of run.
set -eu
sources=$1
shift
is_recorded=false
shares="--set siege=0 --set core=0 --set busy=0.1"
if [ "$*" = --recorded ]; then
    is_recorded=true
    shares="--set siege=0 --set core=0 --set busy=0 --set short_limits=0.2"
    shift
fi
[ $# -gt 0 ] || set -- hmac-replay-accepted:46 puller-delete-during-pull:2 handover-skipped:2 \
    fsm-restore-no-enqueue:38 resume-tail-only-hash:9 stat-error-removes-file:6 \
    merge-in-force-early:34 raft-ack-before-durable:1 gate-without-barrier:20 recovery-skipped:15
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

# generate PROGRAM COMMAND [OPTION...]: runs the command on the generator with $seed.
generate()
{
    # shellcheck disable=SC2086 # $shares is a list of options.
    "$@" "$generator" --seed "$seed" -q $shares
}

# code_of COMMAND...: prints the exit code of a run, but 0 if it is undecided. Such a run has noticed no bug.
code_of()
{
    code=0
    "$@" --json >"$scratch/result.json" 2>/dev/null || code=$?
    if grep -q '"verdict":"undecided"' "$scratch/result.json"; then code=0; fi
    echo "$code"
}

# exit_code PROGRAM SCENARIO: prints that code for a run with $seed.
exit_code()
{
    code_of "$1" run "$2" --seed "$seed"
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

# find_seed FIRST LAST: sets $seed to the first one that fails only with the bug, and $failure_code
# to the exit code of that run.
find_seed()
{
    for seed in $(seq "$1" "$2"); do
        failure_code=$(code_of generate "$planted" run)
        if [ "$failure_code" -ne 0 ] && [ "$(code_of generate "$sound" run)" -eq 0 ]; then return 0; fi
    done
    return 1
}

for bug in "$@"; do
    id=${bug%:*} first=1 last=1000
    if $is_recorded; then first=${bug#*:} last=${bug#*:}; fi
    planted=$(sh "$sources/tests/mutants/run.sh" --no-build --build "$id")
    find_seed "$first" "$last" || { fail "no seed of $first..$last finds the bug"; continue; }
    # The second line of `times` has the user and system time of the subshell's children, as in "0m1.5s 0m0.2s".
    (generate "$planted" shrink --jobs 1 --tries "$tries_max" --timeout 1h \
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
        fail "the small scenario does not fail with the bug"
    passes "$sound" "$scratch/small.lua" || fail "the small scenario does not pass without the bug"
done
[ "$failures" -eq 0 ] || exit 1
print_metrics lines
print_metrics cpu s
